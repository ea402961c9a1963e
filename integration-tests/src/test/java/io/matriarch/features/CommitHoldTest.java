package io.matriarch.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.Plans;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster whose file names no replication mode is synchronous, also just after a switchover. */
@Tag("real")
class CommitHoldTest {
    private static final String WAITING_COMMITS =
            "select pid from pg_stat_activity where wait_event = 'SyncRep' and query like 'insert%'";

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void theFirstCommitAfterASwitchoverWaitsForTheFormerPrimary() throws Exception {
        LabPlan plan = LabPlan.three().withMembers(2).timed(20, 2, 8);
        Node former =
                cluster.start(
                        Plans.replace(
                                plan, MemberFile.ASYNCHRONOUS, "maximum_silence_on_syncnode: 300"));
        Node promoted = cluster.awaitSynchronous(former, cluster.others(former));
        // The former primary cannot stream until this rule is gone.
        String rules = Files.readString(hba(promoted));
        setRules(promoted, "host replication all all reject\n" + rules);

        cluster.switchover(former, promoted);
        FutureTask<Void> commit =
                new FutureTask<>(
                        () -> {
                            promoted.execute("insert into commits values ('held-1')");
                            return null;
                        });
        new Thread(commit, "commit").start();
        cluster.await(
                "the commit", () -> commit.isDone() || !promoted.column(WAITING_COMMITS).isEmpty());
        assertThat(commit).as("a commit that no standby has received").isNotDone();

        setRules(promoted, rules);
        commit.get(1, TimeUnit.MINUTES);
        cluster.awaitSynchronous(promoted, List.of(former));
    }

    private static Path hba(Node node) {
        return node.dataDirectory().resolve("pg_hba.conf");
    }

    private static void setRules(Node node, String rules) throws Exception {
        Files.writeString(hba(node), rules);
        node.execute("select pg_reload_conf()");
    }
}
