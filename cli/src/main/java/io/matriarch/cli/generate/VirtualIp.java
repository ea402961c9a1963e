package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.config.value.IpLiteral;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The section {@code virtual_ip}: an address that is on the primary's host.
 *
 * @param text the address as the operator has written it, perhaps with a prefix length
 */
public record VirtualIp(String text, InetAddress address) implements Section {
    static final String KEY = "virtual_ip";

    private static final String RULE =
            "must be an IP address that clients can connect to, such as 192.168.1.100 or fd00::100";

    static VirtualIp read(SpecMapping file) {
        return parse(String.valueOf(file.values().get(KEY)))
                .orElseThrow(() -> file.error(KEY, RULE));
    }

    /** Parses the value of {@code --virtual-ip}. */
    public static VirtualIp of(String text) {
        return parse(text)
                .orElseThrow(
                        () ->
                                new CtlError(
                                        "--virtual-ip " + RULE + ", not " + Comments.word(text)));
    }

    private static Optional<VirtualIp> parse(String text) {
        String host = hostOf(text);
        boolean ipv6 = host.contains(":");
        String prefix = ipv6 ? "(/(\\d\\d?|1[01]\\d|12[0-8]))?" : "(/([12]?\\d|3[0-2]))?";
        return IpLiteral.parse(host)
                .filter(it -> text.matches("[^/]+" + prefix) && ipv6 == it instanceof Inet6Address)
                .filter(it -> !it.isAnyLocalAddress() && !it.isLoopbackAddress())
                .filter(it -> !it.isLinkLocalAddress() && !it.isMulticastAddress())
                .map(it -> new VirtualIp(text, it));
    }

    private static String hostOf(String text) {
        return text.replaceFirst("/.*", "").toLowerCase(Locale.ROOT);
    }

    /** The address without a prefix length, and without brackets. */
    public String host() {
        return hostOf(text);
    }

    /** Whether the text is this address, in any notation. */
    public boolean is(String host) {
        return IpLiteral.parse(host).filter(address::equals).isPresent();
    }

    boolean isIpv6() {
        return address instanceof Inet6Address;
    }

    @Override
    public Map<String, Object> document() {
        return Map.of(KEY, text);
    }

    @Override
    public void check(ClusterSpec cluster) {
        for (ClusterNode node : cluster.nodes()) {
            if (is(node.host())) {
                throw new CtlError(
                        "The virtual IP address %s is the address of %s; choose a free one"
                                .formatted(host(), node.name()));
            }
        }
        if (cluster.members().stream().map(it -> it.ports().postgres()).distinct().count() > 1) {
            throw new CtlError("With virtual_ip, all members need the same postgres_port");
        }
        for (ClusterNode member : cluster.members()) {
            Map<String, Object> config =
                    new ClusterConfigs(cluster).ofNode(member, cluster.configDir());
            Object listen = NewClusterSettings.valueAt(config, "postgresql.listen").orElse("");
            String all = isIpv6() ? "\\[::]" : "0\\.0\\.0\\.0";
            if (!listen.toString().matches("(.*, *)?(\\*|" + all + ") *([,:].*)?")) {
                throw new CtlError(
                        "With virtual_ip, PostgreSQL on %s must listen on all addresses; remove postgresql.listen from the settings"
                                .formatted(member.name()));
            }
        }
    }

    /** The address comes after PostgreSQL has started, so PostgreSQL cannot listen on it alone. */
    @Override
    public Map<String, Object> settings(ClusterSpec cluster, ClusterNode member) {
        String listen = "*:" + member.ports().postgres();
        return Map.of("postgresql", Map.of("listen", listen, KEY, host()));
    }

    @Override
    public List<String> clientHosts() {
        return List.of(host());
    }

    @Override
    public Optional<String> primaryAddress() {
        return Optional.of(host());
    }
}
