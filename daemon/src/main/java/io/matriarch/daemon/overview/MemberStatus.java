package io.matriarch.daemon.overview;

import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A member's status, and the values that the status page derives from it.
 *
 * @param receivedAt monotonic nanoseconds
 */
record MemberStatus(StatusDocument document, long receivedAt) {
    private static final double NANOS = 1e9;

    /** Whether the response is from this member. Another daemon may have taken over its address. */
    boolean isFrom(String scope, String member) {
        return document.state().isPresent()
                && document.patroni().filter(it -> it.differsFrom(scope, member)).isEmpty();
    }

    Optional<Role> role() {
        return document.role().flatMap(Role::parse);
    }

    /** A standby that does not stream can have WAL of a later timeline than PostgreSQL reports. */
    Optional<Long> timeline() {
        Optional<Long> onDisk =
                document.election()
                        .flatMap(ElectionReport::wal)
                        .map(wal -> (long) wal.branch().timeline());
        return Stream.concat(document.timeline().stream(), onDisk.stream()).max(Long::compare);
    }

    /** The end of the WAL that the member has written or received. */
    Optional<Lsn> position() {
        return document.xlog().flatMap(wal -> wal.written().or(wal::received).or(wal::replayed));
    }

    /** The seconds for which the member's leader lease is still valid, if it holds the lease. */
    Optional<Double> leaseSecondsLeft(long now) {
        return document.matriarch()
                .flatMap(StatusDocument.Extension::leaseSecondsLeft)
                .map(left -> Math.max(0, left.doubleValue() - (now - receivedAt) / NANOS));
    }

    /** A value that changes whenever the member adds an entry to its role-change journal. */
    List<?> roleFingerprint() {
        return List.of(
                role(), document.state(), document.timeline(), document.postmasterStartTime());
    }
}
