package io.matriarch.daemon.wiring;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Member;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Connects the candidate of a switchover to the other members while the old primary still accepts
 * writes. The HTTP client closes idle connections, so the TLS handshakes of the election would
 * otherwise add to the write outage. The responses are not used. Runs on the HA loop's thread.
 */
final class ElectionConnections {
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    /**
     * Before a scheduled switchover. The HTTP client keeps an idle connection for at least 30 s.
     */
    private static final Duration AHEAD = Duration.ofSeconds(20);

    private final Consumer<Member> connect;
    private Optional<Version> connectedFor = Optional.empty();

    /**
     * @param connect sends a request to a member with the election's client, and does not wait
     */
    ElectionConnections(Consumer<Member> connect) {
        this.connect = connect;
    }

    /** Connects once for each request that can make this member the leader. */
    void observe(Optional<ClusterView> view, String me, Instant now) {
        if (view.isEmpty() || view.get().failoverVersion().equals(connectedFor)) {
            return;
        }
        ClusterView cluster = view.get();
        if (cluster.failover()
                .filter(it -> isDue(it, now) && isCandidate(cluster, it, me))
                .isPresent()) {
            connectedFor = cluster.failoverVersion();
            cluster.members().values().stream()
                    .filter(member -> !member.name().equals(me))
                    .forEach(connect);
        }
    }

    private static boolean isDue(FailoverRequest request, Instant now) {
        return !request.isEmpty()
                && request.scheduledAt()
                        .filter(at -> at.toInstant().isAfter(now.plus(AHEAD)))
                        .isEmpty();
    }

    /** Without a leader, the election has begun and opens its own connections. */
    private static boolean isCandidate(ClusterView cluster, FailoverRequest request, String me) {
        return cluster.leader().filter(leader -> !leader.equals(me)).isPresent()
                && request.accepts(cluster.members().getOrDefault(me, Member.named(me)));
    }
}
