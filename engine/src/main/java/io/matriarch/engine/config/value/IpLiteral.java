package io.matriarch.engine.config.value;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/** Parses an IP address, and never asks a name server. */
public final class IpLiteral {
    /** Without leading zeros, because PostgreSQL reads 011 as an octal number. */
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";

    private IpLiteral() {}

    /** Empty unless the text is an IPv4 address, or an IPv6 address without brackets or a zone. */
    public static Optional<InetAddress> parse(String text) {
        boolean ipv6 = text.matches("[\\p{XDigit}:]*:\\p{XDigit}*");
        try {
            return ipv6 || text.matches(OCTET + "(\\." + OCTET + "){3}")
                    ? Optional.of(InetAddress.getByName(ipv6 ? "[" + text + "]" : text))
                    : Optional.empty();
        } catch (UnknownHostException e) {
            // The text has the wrong number of groups or digits.
            return Optional.empty();
        }
    }
}
