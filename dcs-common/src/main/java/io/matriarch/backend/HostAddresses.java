package io.matriarch.backend;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes hosts and ports in the forms that URLs and gRPC need, which differ for IPv6. */
public final class HostAddresses {
    private static final Pattern ENDS_WITH_PORT = Pattern.compile("(.+):(\\d{4,5})");

    private HostAddresses() {}

    /** A host as a URL has it: an IPv6 address is put in brackets. */
    public static String bracketed(String host) {
        return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    /** {@code host:port} or {@code [address]:port}. */
    public static String authority(String host, int port) {
        return bracketed(host) + ":" + port;
    }

    /** {@code host:port} or {@code [address]:port}. Does not look up any name. */
    public static String authority(InetSocketAddress address) {
        return authority(address.getHostString(), address.getPort());
    }

    /**
     * Adds the brackets that a configured {@code host} or {@code host:port} may lack.
     *
     * <p>Patroni reads {@code fd00::1:2379} as an address and a port. So does this method, if the
     * last group has four or five decimal digits and follows a complete address.
     */
    public static String normalized(String setting) {
        if (setting.startsWith("[") || setting.indexOf(':') == setting.lastIndexOf(':')) {
            return setting;
        }
        Matcher parts = ENDS_WITH_PORT.matcher(setting);
        return parts.matches() && isIpv6(parts.group(1))
                ? bracketed(parts.group(1)) + ":" + parts.group(2)
                : bracketed(setting);
    }

    private static boolean isIpv6(String text) {
        try {
            return new URI("//[" + text + "]").getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /**
     * The target of a gRPC channel that resolves the host through DNS. The authority is the path of
     * that URI, so its brackets must be escaped.
     */
    public static String grpcTarget(String authority) {
        return "dns:///" + authority.replace("%", "%25").replace("[", "%5B").replace("]", "%5D");
    }
}
