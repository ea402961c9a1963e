package io.matriarch.engine.config.value;

import java.net.IDN;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One or several hosts with one port. An IPv6 address has no brackets here.
 *
 * @param hosts at least one
 */
public record HostPort(List<String> hosts, int port) {
    /** Whatever a name service may know, an underscore included; or all addresses. */
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{M}\\p{N}._-]+|\\*");

    private static final Pattern IPV6 =
            Pattern.compile("[0-9a-fA-F:.]*:[0-9a-fA-F:.]*(%[\\w.-]+)?");

    private static final List<String> EVERY_ADDRESS = List.of("*", "0.0.0.0", "::");

    public HostPort {
        hosts = List.copyOf(hosts);
        if (hosts.isEmpty()) {
            throw new IllegalArgumentException("host is missing");
        }
        if (port < 0 || port > 65535) {
            throw new IllegalArgumentException("invalid port: " + port);
        }
    }

    /**
     * Splits at the last colon; brackets are stripped, hosts are separated by commas, a missing
     * port becomes the default. An IPv6 address without brackets has a port only if the text before
     * the last colon is an address too: {@code ::1:5432} has one, and {@code fd00::1} has none.
     *
     * @throws IllegalArgumentException if the text has no host or the port is no number
     */
    public static HostPort parse(String text, int defaultPort) {
        String trimmed = text.trim();
        int colon = trimmed.lastIndexOf(':');
        String lastHost = trimmed.substring(trimmed.lastIndexOf(',') + 1).trim();
        boolean hasPort = colon >= 0 && trimmed.indexOf(']', colon) < 0 && !isBareIpv6(lastHost);
        String hosts = hasPort ? trimmed.substring(0, colon) : trimmed;
        int port = hasPort ? port(trimmed.substring(colon + 1), text) : defaultPort;
        return new HostPort(
                java.util.Arrays.stream(hosts.split(","))
                        .map(String::trim)
                        .map(
                                host ->
                                        host.startsWith("[") && host.endsWith("]")
                                                ? host.substring(1, host.length() - 1)
                                                : host)
                        .filter(host -> !host.isEmpty())
                        .map(host -> known(host, text))
                        .toList(),
                port);
    }

    private static boolean isBareIpv6(String text) {
        if (!isIpv6(text)) {
            return false;
        }
        int colon = text.lastIndexOf(':');
        return !(isIpv6(text.substring(0, colon)) && text.substring(colon + 1).matches("[0-9]+"));
    }

    /** Checks only the syntax. The zone after a percent sign may belong to another host. */
    private static boolean isIpv6(String text) {
        if (text.indexOf(':') == text.lastIndexOf(':') || !IPV6.matcher(text).matches()) {
            return false;
        }
        try {
            return new URI("//[" + text.split("%")[0] + "]").getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static String known(String host, String whole) {
        if (!NAME.matcher(host).matches() && !isIpv6(host)) {
            throw new IllegalArgumentException("\"" + whole + "\" has an invalid host");
        }
        return host;
    }

    /**
     * Host and port of a URL; user and path are left out. {@link URI} tells neither if the name has
     * an underscore, as container tools make them, or ends with a number.
     *
     * @throws IllegalArgumentException if it has no host, or one that no name service can know
     */
    public static HostPort ofUrl(String url, int defaultPort) {
        int start = url.indexOf("://");
        String rest = start < 0 ? url : url.substring(start + 3);
        String authority = rest.split("[/?#]", 2)[0];
        return parse(authority.substring(authority.lastIndexOf('@') + 1), defaultPort);
    }

    /**
     * Where a server listens: likewise, and an empty host means every address.
     *
     * @throws IllegalArgumentException likewise
     */
    public static HostPort parseListen(String text, int defaultPort) {
        return parse(text.lastIndexOf(':') == 0 ? "*" + text : text, defaultPort);
    }

    /** Good to listen at, and no place where anybody could call. */
    public boolean isEveryAddress() {
        return EVERY_ADDRESS.contains(host());
    }

    /** The first host as name services take it: letters of other alphabets are encoded. */
    public String asciiHost() {
        return host().chars().allMatch(c -> c < 128)
                ? host()
                : IDN.toASCII(host(), IDN.ALLOW_UNASSIGNED);
    }

    private static int port(String text, String whole) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("\"" + whole + "\" has an invalid port", e);
        }
    }

    public String host() {
        return hosts.get(0);
    }

    /** {@code host:port} of the first host, with brackets around an IPv6 address. */
    @Override
    public String toString() {
        return (host().contains(":") ? "[" + host() + "]" : host()) + ":" + port;
    }
}
