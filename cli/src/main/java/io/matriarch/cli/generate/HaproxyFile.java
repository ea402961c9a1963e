package io.matriarch.cli.generate;

import io.matriarch.cli.client.RoutedMember;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The configuration of HAProxy.
 *
 * @param cluster its name
 * @param port leads to the primary
 * @param readPort leads to the standbys
 */
public record HaproxyFile(String cluster, List<RoutedMember> members, int port, int readPort) {
    private static final String TEXT =
            """
            # HAProxy before the PostgreSQL cluster %1$s. Port %2$d leads to the primary, port %3$d to the standbys.
            # Members that are not what is asked for are shown as down, which is right.
            # Made by "matriarchctl generate haproxy". Make it anew when members come, go or move.

            global
                user haproxy
                group haproxy
                # The service writes it to the journal. "info" also notes each connection.
                log stdout format raw daemon notice

            defaults
                mode tcp
                log global
                option tcplog
                retries 3
                option redispatch
                timeout connect 2s
                # An idle session is ended after this time, unless the system shows that its other end lives.
                timeout client 30m
                timeout server 30m
                option clitcpka
                option srvtcpka
                # Each member is asked each second, and again at once when its answer is another one. Sessions with a
                # former primary are ended, or their clients would go on there and fail. A host whose name is unknown
                # does not hold up the others; it is looked up again at the next reload.
                default-server inter 1s fastinter 250ms fall 2 rise 1 on-marked-down shutdown-sessions init-addr libc,none

            frontend writes
                bind *:%2$d
                default_backend primary

            frontend reads
                bind *:%3$d
                # While no standby answers readers share the primary. Without this line they are refused.
                use_backend primary if { nbsrv(standbys) eq 0 }
                default_backend standbys

            backend primary
                option httpchk OPTIONS /primary
                http-check expect status 200
            %4$s
            backend standbys
                balance leastconn
                # "/replica?lag=16MB" leaves out those that are further behind.
                option httpchk OPTIONS /replica
                http-check expect status 200
            %4$s""";

    public String text() {
        return TEXT.formatted(Comments.word(cluster), port, readPort, servers());
    }

    private String servers() {
        Set<String> taken = new HashSet<>();
        return members.stream()
                .map(member -> "    server " + name(member, taken) + " " + address(member) + "\n")
                .collect(Collectors.joining());
    }

    /** HAProxy takes few characters in a name, and each name once. */
    private static String name(RoutedMember member, Set<String> taken) {
        String plain = member.name().replaceAll("[^A-Za-z0-9_.-]", "_");
        String name = plain;
        for (int i = 2; !taken.add(name); i++) {
            name = plain + "_" + i;
        }
        return name;
    }

    private static String address(RoutedMember member) {
        String host = member.rest().host();
        String elsewhere =
                host.equals(member.postgres().host())
                        ? ""
                        : " addr " + (host.contains(":") ? "[" + host + "]" : host);
        // The certificate is that of the REST server; PostgreSQL's own connections are passed on.
        String tls = member.tls() ? " check-ssl verify none" : "";
        return member.postgres() + " check" + elsewhere + " port " + member.rest().port() + tls;
    }
}
