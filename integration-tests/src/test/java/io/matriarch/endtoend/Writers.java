package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.Ledger;
import io.matriarch.lab.MemberWriter;
import io.matriarch.lab.WriterGroup;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Two clients of each member try to write all the time. What they were told is looked at span by
 * span; a span holds one change of the primary at most.
 */
final class Writers {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** Fine enough to see two members that take writes at one time. */
    private static final Duration PACE = Duration.ofMillis(25);

    private final Ledger ledger = new Ledger();
    private final WriterGroup group = new WriterGroup(ledger, PACE);
    private long spanStart = System.nanoTime();

    /** Makes the table in the primary and starts all writers. */
    void start(Lab lab, LabMember primary) throws SQLException {
        try (Connection connection =
                MemberWriter.connectPatiently(primary.publicPostgresPort(), lab.password())) {
            MemberWriter.makeTable(connection);
        }
        group.startRemoteAndLocal(lab);
        span();
    }

    void span() {
        spanStart = System.nanoTime();
    }

    /** Nobody else took writes while one member did; then a new span begins. */
    void assertNeverTwo() {
        long now = System.nanoTime();
        assertThat(Duration.ofNanos(ledger.overlapNanos(spanStart, now)))
                .as("two members took writes at one time for")
                .isZero();
        spanStart = now;
    }

    /** The longest time since the span began in which no client outside was given a row. */
    Duration outage() {
        return Duration.ofNanos(ledger.outageNanos(spanStart, System.nanoTime()));
    }

    /** How many rows clients were told to be there. */
    long acknowledged() {
        return ledger.size(true) + ledger.size(false);
    }

    /** Waits for a row sent to this member from now on to be acknowledged. */
    void awaitRow(String member) {
        long now = System.nanoTime();
        await("a row taken by " + member)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> ledger.movedSince(member, now));
    }

    void end() {
        group.stop();
    }
}
