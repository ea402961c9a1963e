package io.matriarch.engine.config;

import io.matriarch.spi.Section;
import java.util.List;
import java.util.Optional;

/**
 * Settings of the DCS section that look like verified TLS, but are not. Patroni accepts them, so
 * they stop no member of an existing cluster. No new cluster is bootstrapped with them.
 *
 * @param path the dotted path of a setting that shows the mistake
 * @param reason what is wrong and what to do; it follows the path in a sentence
 */
public record DcsTlsMistake(String path, String reason) {
    private static final String CA = "cacert";
    private static final String HTTPS = "https";

    /**
     * @throws io.matriarch.spi.DcsException.Misconfigured if a setting has the wrong type
     */
    public static Optional<DcsTlsMistake> of(Section dcs) {
        return switch (dcs.name()) {
            case "etcd", "etcd3" -> ofEtcd(dcs);
            case "consul" -> unusedCa(dcs, consulUsesTls(dcs), "scheme: https, or an https URL");
            case "zookeeper" -> unusedCa(dcs, dcs.flag("use_ssl", false), "use_ssl: true");
            default -> Optional.empty();
        };
    }

    /** The whole message. */
    public String text() {
        return path + " " + reason;
    }

    private static boolean consulUsesTls(Section dcs) {
        return dcs.text("url")
                .map(url -> usesTls(url, Optional.empty()))
                .orElseGet(() -> usesTls(dcs.text("host").orElse(""), dcs.text("scheme")));
    }

    /** Servers from SRV records are unknown here. The backend warns when it does not verify one. */
    private static Optional<DcsTlsMistake> ofEtcd(Section dcs) {
        for (String key : List.of("proxy", "url", "hosts", "host")) {
            List<Boolean> tls =
                    dcs.list(key).stream().map(it -> usesTls(it, dcs.text("protocol"))).toList();
            if (tls.contains(true) && dcs.firstText(CA, "verify").isEmpty()) {
                return Optional.of(
                        new DcsTlsMistake(
                                dcs.name() + "." + key,
                                "uses TLS without cacert, so any server at that address is trusted;"
                                        + " set cacert, or verify: true for the system's CAs, or"
                                        + " verify: false to accept the risk"));
            }
            if (!tls.isEmpty()) {
                return unusedCa(dcs, !tls.contains(false), "protocol: https, or https URLs");
            }
        }
        return Optional.empty();
    }

    private static boolean usesTls(String address, Optional<String> defaultScheme) {
        return address.contains("://")
                ? address.startsWith(HTTPS + "://")
                : defaultScheme.equals(Optional.of(HTTPS));
    }

    private static Optional<DcsTlsMistake> unusedCa(Section dcs, boolean tls, String remedy) {
        return tls || dcs.text(CA).isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new DcsTlsMistake(
                                dcs.name() + "." + CA,
                                "has no effect, because the connection to the DCS is not encrypted;"
                                        + " set %s, or remove cacert".formatted(remedy)));
    }
}
