package io.matriarch.cli.client;

import io.matriarch.engine.api.ClusterDocument;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.model.Member;
import java.util.List;
import java.util.Optional;

/**
 * A member as programs find it that lead clients to it. Hosts are in the letters that every program
 * takes.
 *
 * @param name of the member
 * @param postgres where clients are led to
 * @param rest where its state is asked for
 * @param tls whether one asks by HTTPS
 */
public record RoutedMember(String name, HostPort postgres, HostPort rest, boolean tls) {
    private static final int REST = 8008;

    public RoutedMember {
        postgres = plain(postgres);
        rest = plain(rest);
    }

    /** Empty for a member that has not published both of its addresses. */
    public static Optional<RoutedMember> of(Member member) {
        return ClusterDocument.address(member)
                .flatMap(postgres -> member.apiUrl().flatMap(url -> of(member, postgres, url)));
    }

    private static Optional<RoutedMember> of(Member member, HostPort postgres, String apiUrl) {
        try {
            return Optional.of(
                    new RoutedMember(
                            member.name(), postgres, HostPort.ofUrl(apiUrl, REST), isTls(apiUrl)));
        } catch (IllegalArgumentException e) {
            // As good as none: the caller names the members that have no address.
            return Optional.empty();
        }
    }

    /**
     * A member of which only the REST server is known: it is called like its host.
     *
     * @param address with or without a scheme
     * @param postgres the port of PostgreSQL there
     * @throws IllegalArgumentException if there is no usable host
     */
    public static RoutedMember at(String address, int postgres) {
        HostPort rest = HostPort.ofUrl(address, REST);
        return new RoutedMember(
                rest.host(), new HostPort(rest.hosts(), postgres), rest, isTls(address));
    }

    private static boolean isTls(String url) {
        return url.startsWith("https://");
    }

    private static HostPort plain(HostPort address) {
        return new HostPort(List.of(address.asciiHost()), address.port());
    }

    /** Where the REST server is asked whether this member leads. */
    public String primaryCheck() {
        return (tls ? "https://" : "http://") + rest + "/primary";
    }
}
