package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What members log is readable and true. {@code -Dsimulation.logSeeds=N} checks more seeds. */
class LogMessagesTest {
    private static final Timing TIMING = new Timing(30, 10, 10, 300);
    private static final String PROMOTED = "promoted self to leader by acquiring session lock";
    private static final Duration FAILOVER = Duration.ofSeconds(60);

    @Test
    void onlyTheWinnerOfAnElectionLogsItsPromotionAndOnlyOnce() {
        List<String> losers = new ArrayList<>();
        for (long seed = 1; seed <= 5; seed++) {
            Stage stage = new Stage(seed, TIMING);
            Node old = stage.leader();
            try (LogChecks log = new LogChecks(stage.cluster())) {
                old.killDaemon();
                old.server().crash();
                stage.awaitOtherLeader(old, FAILOVER);
                stage.pass(30);

                assertThat(log.membersThatLogged("promoted self"))
                        .containsExactly(stage.leader().name());
                assertThat(log.membersThatLogged(PROMOTED)).hasSize(1);
                losers.addAll(log.membersThatLogged("Could not take out TTL lock: "));
            }
        }
        assertThat(losers).as("members that tried to acquire the lease and lost").isNotEmpty();
    }

    @Test
    void aDemotionIsLoggedAfterWritesHaveStopped() {
        Stage stage = new Stage(5, TIMING);
        Node old = stage.leader();
        try (LogChecks log = new LogChecks(stage.cluster())) {
            old.storeLink().cutRequests();
            stage.awaitOtherLeader(old, FAILOVER);

            assertThat(log.untrue()).isEmpty();
            assertThat(log.membersThatLogged("demoted self because DCS is not accessible"))
                    .containsExactly(old.name());
        }
    }

    @Test
    void onlyTheNewStandbyLeaderLogsItsPromotionAndOnlyOnce() {
        Stage stage = new Stage(5, TIMING);
        Node old = stage.leader();
        String standbyCluster = "{\"standby_cluster\":{\"restore_command\":\"true\"},";
        stage.cluster()
                .store()
                .put(EntryKind.CONFIG, standbyCluster + TIMING.json(false).substring(1));
        stage.pass(60);
        try (LogChecks log = new LogChecks(stage.cluster())) {
            old.killDaemon();
            old.server().crash();
            stage.pass(90);

            assertThat(log.membersThatLogged("promoted self"))
                    .containsExactly(stage.cluster().store().holder().orElseThrow());
            assertThat(log.membersThatLogged("to a standby leader by acquiring session lock"))
                    .hasSize(1);
        }
    }

    @Test
    @Tag("slow")
    void noSeedLogsAJavaObjectOrAResultThatDidNotHappen() {
        List<String> wrong = new ArrayList<>();
        for (long seed = 1; seed <= Long.getLong("simulation.logSeeds", 10); seed++) {
            Simulation simulation = Simulation.ofSeed(seed, 1, Cluster.Wrapping.NONE);
            try (LogChecks log = new LogChecks(simulation.cluster())) {
                simulation.run();

                String prefix = "seed " + seed + ":";
                log.unreadable().stream().limit(3).forEach(line -> wrong.add(prefix + line));
                log.untrue().stream().limit(3).forEach(line -> wrong.add(prefix + line));
                assertThat(log.membersThatLogged("[rule ")).isNotEmpty();
            }
        }
        assertThat(wrong).isEmpty();
    }
}
