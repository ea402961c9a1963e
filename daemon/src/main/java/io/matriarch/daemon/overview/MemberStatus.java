package io.matriarch.daemon.overview;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.ApplicationName;
import io.matriarch.engine.model.CopyProgress;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A member's response to {@code GET /patroni}. A field of the wrong type counts as absent.
 *
 * @param receivedAt monotonic nanoseconds
 */
record MemberStatus(Map<String, Object> document, long receivedAt) {
    private static final double NANOS = 1e9;

    /** Whether the response is from this member. Another daemon may have taken over its address. */
    boolean isFrom(String scope, String member) {
        return text("patroni", "scope").orElse(scope).equals(scope)
                && text("patroni", "name").orElse(member).equals(member)
                && text("state").isPresent();
    }

    boolean isPatroni() {
        return !document.containsKey("matriarch");
    }

    Optional<Role> role() {
        return text("role").flatMap(Role::parse);
    }

    /** The replication state of a replica that has one, otherwise the state of PostgreSQL. */
    String state() {
        return text("replication_state").or(() -> text("state")).orElse("unknown");
    }

    boolean isStreaming() {
        return state().equals("streaming");
    }

    /** A standby that does not stream can have WAL of a later timeline than PostgreSQL reports. */
    Optional<Long> timeline() {
        Optional<Integer> onDisk =
                ClusterCodec.peerStatus(Json.compact(document))
                        .flatMap(PeerStatus::election)
                        .flatMap(ElectionReport::wal)
                        .map(wal -> wal.branch().timeline());
        return Stream.<Number>concat(number("timeline").stream(), onDisk.stream())
                .map(Number::longValue)
                .max(Long::compare);
    }

    /** The end of the WAL that the member has written or received. */
    Optional<Lsn> position() {
        return lsn("location").or(() -> lsn("received_location")).or(this::replayed);
    }

    Optional<Lsn> replayed() {
        return lsn("replayed_location");
    }

    boolean isReplayPaused() {
        return value("xlog", "paused").filter(Boolean.TRUE::equals).isPresent();
    }

    boolean isRestartPending() {
        return value("pending_restart").filter(Boolean.TRUE::equals).isPresent();
    }

    Optional<CopyProgress> baseBackup() {
        return value(CopyProgress.KEY).flatMap(CopyProgress::of);
    }

    /** The operation on PostgreSQL that is in progress. */
    Optional<String> action() {
        return text("matriarch", "action");
    }

    /** The seconds for which the member's leader lease is still valid, if it holds the lease. */
    Optional<Double> leaseSecondsLeft(long now) {
        return number("matriarch", "lease_seconds_left")
                .map(left -> Math.max(0, left.doubleValue() - (now - receivedAt) / NANOS));
    }

    /** Whether pg_stat_replication on this member lists the other member. */
    boolean sendsWalTo(String member) {
        String name = ApplicationName.of(member);
        return document.get("replication") instanceof List<?> senders
                && senders.stream()
                        .anyMatch(
                                sender ->
                                        sender instanceof Map<?, ?> row
                                                && name.equals(row.get("application_name")));
    }

    /** A value that changes whenever the member adds an entry to its role-change journal. */
    String roleFingerprint() {
        return Json.compact(
                List.of("role", "state", "timeline", "postmaster_start_time").stream()
                        .map(key -> value(key).orElse(""))
                        .toList());
    }

    private Optional<Lsn> lsn(String key) {
        return number("xlog", key).map(Number::longValue).filter(n -> n > 0).map(Lsn::new);
    }

    private Optional<Number> number(String... path) {
        return value(path).filter(Number.class::isInstance).map(Number.class::cast);
    }

    private Optional<String> text(String... path) {
        return value(path).filter(String.class::isInstance).map(String.class::cast);
    }

    private Optional<Object> value(String... path) {
        Object value = document;
        for (String key : path) {
            value = value instanceof Map<?, ?> object ? object.get(key) : null;
        }
        return Optional.ofNullable(value);
    }
}
