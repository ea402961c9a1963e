package io.matriarch.postgres;

import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.OtherSite;
import io.matriarch.postgres.sql.FallbackAddresses;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the host names of all members in each HA loop cycle. A standby needs the address of
 * another standby only in a failover, when DNS may be gone. And {@code primary_conninfo} needs the
 * address before the connection breaks, because a promotion waits for the WAL receiver's lookup.
 */
final class MemberHosts {
    private static final Logger LOG = LoggerFactory.getLogger(MemberHosts.class);

    private MemberHosts() {}

    /**
     * Waits at most 0.5 s.
     *
     * @param site the primary cluster, if this is a standby cluster
     */
    static void resolve(Optional<ClusterView> view, Optional<OtherSite> site) {
        Stream<String> members =
                view.stream()
                        .flatMap(cluster -> cluster.members().values().stream())
                        .flatMap(it -> Stream.concat(it.apiUrl().stream(), it.connUrl().stream()))
                        .flatMap(MemberHosts::host);
        FallbackAddresses.resolve(
                Stream.concat(
                                members,
                                site.stream()
                                        .flatMap(it -> it.hosts().stream())
                                        .filter(host -> !host.startsWith("/")))
                        .distinct()
                        .toList());
    }

    private static Stream<String> host(String url) {
        try {
            return Stream.of(HostPort.ofUrl(url, 1).asciiHost());
        } catch (IllegalArgumentException e) {
            LOG.debug("ignoring the invalid address of a member: {}", e.getMessage());
            return Stream.empty();
        }
    }
}
