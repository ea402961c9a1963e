package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The DCS has lost its data, and members without a data directory start first. */
@Tag("real")
@Tag("long")
class EmptyMemberTest {
    private static final String REFUSAL = "not bootstrapping";
    private static final Pattern OVERRIDE = Pattern.compile("touch ('[^']+'|[\\w./-]*\\w)");

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void anEmptyMemberWaitsForTheMembersWithData() throws Throwable {
        stopClusterAndEraseDcs(Store.ETCD3);
        waitForTheMembersWithData(cluster.node("node3"));
    }

    /** A new Raft group starts only when all members run, so all of them get the DCS at once. */
    @Test
    void emptyMembersOfANewRaftGroupCloneTheMemberWithData() throws Exception {
        Node formerPrimary = stopClusterAndEraseDcs(Store.RAFT);

        startEmpty(cluster.others(formerPrimary));
        formerPrimary.start();

        cluster.awaitPrimary(cluster.nodes());
        assertThat(cluster.others(formerPrimary))
                .filteredOn(Node::isPrimary)
                .map(Node::name)
                .as("empty members that have bootstrapped")
                .isEmpty();
        assertThat(cluster.awaitHealthy().rows("old")).isEqualTo(TestCluster.ROWS);
    }

    @Test
    void theLoggedCommandMakesAnEmptyMemberBootstrap() throws Exception {
        stopClusterAndEraseDcs(Store.ETCD3);
        Node empty = cluster.node("node3");
        startEmpty(List.of(empty));
        String refusal = awaitRefusal(empty);
        Matcher command = OVERRIDE.matcher(refusal);
        assertThat(command.find()).as("a touch command in: %s", refusal).isTrue();

        cluster.run("sh", "-c", command.group());

        assertIsNewDatabase(cluster.awaitPrimary(List.of(empty)));
    }

    @Test
    void aClusterBootstrapsByItselfWhenAllMembersAreEmpty() throws Exception {
        stopClusterAndEraseDcs(Store.ETCD3);

        startEmpty(cluster.nodes());

        assertIsNewDatabase(cluster.awaitHealthy());
    }

    private void waitForTheMembersWithData(Node empty) throws Throwable {
        startEmpty(List.of(empty));
        awaitRefusal(empty);
        cluster.during(
                Duration.ofSeconds(Plans.TTL + 2 * Plans.LOOP_WAIT), () -> assertNoInitdb(empty));

        for (Node node : cluster.others(empty)) {
            node.start();
        }

        cluster.awaitHealthy();
        for (Node node : cluster.nodes()) {
            cluster.await("the rows on " + node.name(), () -> node.rows("old") == TestCluster.ROWS);
        }
    }

    /** Returns the former primary. */
    private Node stopClusterAndEraseDcs(Store store) throws Exception {
        Node primary = cluster.start(Plans.on(store, Plans.asynchronous()));
        primary.commitRows("old");
        cluster.awaitReplication(primary, cluster.others(primary));
        for (Node standby : cluster.others(primary)) {
            standby.stop();
        }
        primary.stop();
        cluster.dcs().erase();
        return primary;
    }

    private static void startEmpty(List<Node> nodes) throws Exception {
        for (Node node : nodes) {
            Shell.remove(node.dataDirectory());
            // Only what the member logs from now on is of interest.
            node.clearLog();
            node.start();
        }
    }

    private String awaitRefusal(Node empty) throws IOException {
        cluster.await(
                "a log line with \"" + REFUSAL + "\"",
                () -> {
                    assertNoInitdb(empty);
                    return !empty.logLines(REFUSAL).isEmpty();
                });
        return empty.logLines(REFUSAL).get(0);
    }

    private static void assertNoInitdb(Node empty) {
        assertThat(Files.exists(empty.dataDirectory().resolve("PG_VERSION")))
                .as("%s has run initdb", empty.name())
                .isFalse();
    }

    private static void assertIsNewDatabase(Node primary) throws SQLException {
        assertThat(primary.value("select to_regclass('commits') is null")).isEqualTo("t");
    }
}
