package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.model.OtherSite;
import java.util.Map;
import java.util.Optional;

/** What is wrong with the section {@code standby_cluster}. Pure. */
final class StandbyCluster {
    private static final String SECTION = "standby_cluster";

    private StandbyCluster() {}

    /** One sentence if the section is not taken as somebody may have meant it. */
    static Optional<String> remark(Map<String, Object> document) {
        boolean idle =
                document.get(SECTION) instanceof Map<?, ?> section
                        && !section.isEmpty()
                        && OtherSite.of(document).isEmpty();
        return idle
                ? Optional.of(
                        SECTION
                                + " has no host, port or restore_command, so this is not a standby cluster; add one of them, or remove the section")
                : problem(document);
    }

    /** One sentence with the way out if the other cluster cannot be found with it. */
    static Optional<String> problem(Map<String, Object> document) {
        return OtherSite.of(document)
                .flatMap(site -> wrongNumber(site).or(() -> wrongHost(site)))
                .map(problem -> SECTION + "." + problem);
    }

    private static Optional<String> wrongNumber(OtherSite site) {
        int hosts = site.hosts().size();
        int ports = site.ports().size();
        if (hosts > 0 && ports != 1 && ports != hosts) {
            return Optional.of(
                    "port has %d ports for %d hosts; specify one port for all hosts, or one for each host"
                            .formatted(ports, hosts));
        }
        return site.ports().stream()
                .filter(port -> !port.matches("[0-9]{1,5}") || Integer.parseInt(port) > 65535)
                .findFirst()
                .map(
                        port ->
                                "port: \""
                                        + port
                                        + "\" is not a valid port; specify a number up to 65535");
    }

    private static Optional<String> wrongHost(OtherSite site) {
        return site.hosts().stream()
                .filter(host -> !isHost(host))
                .findFirst()
                .map(
                        host ->
                                "host: \""
                                        + host
                                        + "\" is not a valid host name or address; specify ports separately in standby_cluster.port");
    }

    private static boolean isHost(String text) {
        long colons = text.chars().filter(c -> c == ':').count();
        try {
            return colons != 1
                    && !HostPort.parse(colons > 0 ? "[" + text + "]" : text, 0).isEveryAddress();
        } catch (IllegalArgumentException e) {
            return false; // the caller says so
        }
    }
}
