package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.config.value.HostPort;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A member or a witness of a generated cluster.
 *
 * @param name also the name of its directory
 * @param host a host name, or an IP address without brackets
 * @param settings override the common ones
 */
public record ClusterNode(
        String name,
        String host,
        Optional<String> site,
        boolean witness,
        Ports ports,
        Map<String, Object> settings) {
    private static final Pattern ARGUMENT = Pattern.compile("([^=@]+)=([^=@]+)(?:@([^=@]+))?");
    private static final String LABEL_END = "([a-z0-9-]{0,61}[a-z0-9])?";
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|[01]?\\d?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final Pattern HOST_NAME =
            Pattern.compile("([a-z0-9]" + LABEL_END + "\\.){0,20}[a-z]" + LABEL_END);

    /** The ports that a node listens on. */
    public record Ports(int postgres, int rest, int raft) {
        /** {@code cluster.yml} omits these ports, so they must never change. */
        public static final Ports DEFAULT = new Ports(5432, 8008, 2222);

        public Ports {
            if (IntStream.of(postgres, rest, raft)
                            .filter(port -> port > 0 && port < 65536)
                            .distinct()
                            .count()
                    != 3) {
                throw new CtlError(
                        "The PostgreSQL, REST API and Raft ports must be three different numbers from 1 to 65535");
            }
        }
    }

    public ClusterNode {
        checkName("member", name);
        site.ifPresent(text -> checkName("site", text));
        host = checkedHost(host);
    }

    /** Parses {@code NAME=HOST} or {@code NAME=HOST@SITE}. */
    public static ClusterNode parse(String argument, boolean witness, Ports ports) {
        Matcher parts = ARGUMENT.matcher(argument);
        if (!parts.matches()) {
            throw new CtlError(
                    "Invalid member \"%s\"; write NAME=HOST or NAME=HOST@SITE, such as node1=192.168.1.11"
                            .formatted(argument));
        }
        return new ClusterNode(
                parts.group(1),
                parts.group(2),
                Optional.ofNullable(parts.group(3)),
                witness,
                ports,
                Map.of());
    }

    static void checkName(String kind, String name) {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,62}")) {
            throw new CtlError(
                    "Invalid %s name \"%s\"; use up to 63 letters, digits, \"_\", \"-\" and \".\", and begin with a letter or digit"
                            .formatted(kind, name));
        }
    }

    /** Returns the host in lower case and without brackets. No name is resolved. */
    public static String checkedHost(String text) {
        String host = text.toLowerCase(Locale.ROOT).replaceFirst("^\\[(.*)]$", "$1");
        boolean valid =
                isIpAddress(host) ? !host.matches("[0.:]+") : HOST_NAME.matcher(host).matches();
        if (!valid) {
            throw new CtlError(
                    "Invalid host \"%s\"; use an IP address or a host name that other hosts can connect to, without a port or an underscore"
                            .formatted(text));
        }
        // Java reads 011 as a decimal number, and PostgreSQL as an octal one.
        if (IPV4.matcher(host).matches() && host.matches("(.*\\.)?0\\d.*")) {
            throw new CtlError(
                    "Invalid host \"%s\"; write the address without leading zeros".formatted(text));
        }
        return host;
    }

    /** Whether this is an IPv4 address, or an IPv6 address without brackets and without a zone. */
    static boolean isIpAddress(String host) {
        if (!host.matches("[\\p{XDigit}:]*:(\\p{XDigit}*|" + IPV4.pattern() + ")")) {
            return IPV4.matcher(host).matches();
        }
        try {
            return new URI("//[" + host + "]").getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    public boolean hasIpAddress() {
        return isIpAddress(host);
    }

    String address(int port) {
        return new HostPort(List.of(host), port).toString();
    }

    /** The member's {@code raft.self_addr}. */
    public String raftAddress() {
        return address(ports.raft());
    }
}
