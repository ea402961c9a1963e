package io.matriarch.spi.net;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * What is known about a host name.
 *
 * @param addresses the result of the last successful lookup; empty if there was none
 * @param failure why lookups of the name cannot be relied on now; empty while they work
 */
public record Resolution(List<InetAddress> addresses, Optional<String> failure) {
    /** Copies the list. */
    public Resolution {
        addresses = List.copyOf(addresses);
    }

    /**
     * For a client that does its own lookups.
     *
     * @return the address to give it instead of the name; empty while lookups work, and if no
     *     address is known
     */
    public Optional<InetAddress> fallback() {
        return failure.flatMap(reason -> addresses.stream().findFirst());
    }

    /** For a message about a failure: the quoted name, the reason, and the address in use. */
    public String describe(String host) {
        String address =
                fallback()
                        .map(it -> "using its last address " + it.getHostAddress())
                        .orElse("no earlier address is known");
        return "\"" + host + "\": " + failure.orElse("no error") + "; " + address;
    }
}
