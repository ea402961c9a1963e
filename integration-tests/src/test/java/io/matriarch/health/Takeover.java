package io.matriarch.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.election.Commit;
import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.election.Workload;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.function.Executable;

/**
 * A change of primary while the old primary hangs.
 *
 * @param time from the beginning of the hang to the first commit of the new primary
 */
public record Takeover(Node newPrimary, Duration time) {
    /** The longest time that an automatic failover may take. */
    static final Duration LIMIT =
            HealthCluster.TIMEOUT
                    .plus(HealthCluster.TTL)
                    .plus(HealthCluster.LOOP_WAIT)
                    .plusSeconds(5);

    /**
     * Makes the primary hang until another member commits. Then checks that the old primary
     * acknowledges nothing more, and that it becomes a replica.
     *
     * @param writers the members on which clients try to commit all the time
     * @param operator what is done while the primary hangs
     */
    public static Takeover run(
            HealthCluster cluster, Node old, Hang hang, List<Node> writers, Executable operator)
            throws Throwable {
        TestCluster members = cluster.members();
        try (Workload workload = Workload.start(members, writers);
                Connection session = old.connect();
                Statement oldSession = session.createStatement()) {
            // Loads the catalog caches, so that a later insert needs nothing but WAL.
            oldSession.execute("insert into commits values ('before the hang')");
            if (writers.contains(old)) {
                workload.awaitCommits(old);
            }

            Commit first;
            Hang.Thaw thaw = hang.begin(cluster, old);
            long began = System.nanoTime();
            try {
                operator.execute();
                first = awaitCommitElsewhere(workload, old);
                assertThat(old.status("/primary")).as("/primary of the old primary").isEqualTo(503);
            } finally {
                thaw.run();
            }
            Node successor = members.node(first.member());
            Duration time = Duration.ofNanos(first.acknowledged() - began);
            System.out.printf(
                    Locale.ROOT,
                    "%s, %s: %s committed after %.1f s%n",
                    members.lab().storeTitle(),
                    hang,
                    successor.name(),
                    time.toMillis() / 1e3);

            assertThatThrownBy(
                            () ->
                                    oldSession.execute(
                                            "insert into commits values ('after the thaw')"),
                            "a commit in a session of the old primary")
                    .isInstanceOf(SQLException.class);
            assertThat(members.awaitHealthy()).isSameAs(successor);
            members.await("the old primary to be a replica", () -> old.status("/replica") == 200);
            assertThat(workload.commits())
                    .as("commits of the old primary after the first of the new one")
                    .noneMatch(
                            commit ->
                                    commit.member().equals(old.name())
                                            && commit.acknowledged() > first.acknowledged());
            workload.assertNoSplitBrain();
            return new Takeover(successor, time);
        }
    }

    /** Waits longer than the limit, so that a failover that is too slow shows its time. */
    private static Commit awaitCommitElsewhere(Workload workload, Node old) {
        return Awaitility.await("a commit on another member than " + old.name())
                .atMost(LIMIT.plusMinutes(2))
                .until(
                        () ->
                                workload.commits().stream()
                                        .filter(commit -> !commit.member().equals(old.name()))
                                        .min(Comparator.comparingLong(Commit::acknowledged)),
                        Optional::isPresent)
                .orElseThrow();
    }
}
