package io.matriarch.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Kills a process in each step of an upgrade. One more command must then bring all members to one
 * version. An option such as {@code -Dupgrade.rounds=leader:3:resume,cli:finish} replaces the
 * rounds.
 */
class InterruptedUpgradeTest {
    private static final int STEP_CONVERT = 3;
    private static final int STEP_START = 4;

    @RegisterExtension final UpgradeLab lab = new UpgradeLab();
    private final TestCluster cluster = lab.cluster;
    private final Random random = new Random();

    @Test
    @Tag("long")
    void survivesTheDeathOfTheCli() throws Exception {
        inEachStep("cli");
    }

    @Test
    @Tag("long")
    void survivesTheDeathOfTheLeadersDaemon() throws Exception {
        inEachStep("leader");
    }

    @Test
    @Tag("long")
    void survivesTheDeathOfAStandby() throws Exception {
        inEachStep("standby");
    }

    @Test
    @Tag("long")
    void rollsBackWithoutALostLeader() throws Exception {
        Node leader = lab.start(LabPlan.Store.ETCD3, 15);
        UpgradeLab.Command command = beginUpgrade();
        awaitStep(command, 3);
        Thread.sleep(1000);
        loseNode(leader, command);
        assertThat(lab.ctl("upgrade", "demo", "--rollback", "--force").await()).isEqualTo(3);

        assertThat(
                        lab.ctl("upgrade", "demo", "--rollback", "--skip", leader.name(), "--force")
                                .succeed())
                .doesNotContain("WILL BE LOST");
        Node primary = lab.verify(15, cluster.others(leader));

        lab.restart(leader);
        assertThat(leader.isPrimary()).isFalse();
        UpgradeLab.Command stale = beginUpgrade();
        assertThat(stale.await()).isEqualTo(3);
        assertThat(stale.output()).contains("complete it with --rollback");
        lab.ctl("upgrade", "demo", "--rollback", "--force").succeed();
        assertThat(lab.verify(15, cluster.nodes())).isSameAs(primary);
        lab.verifyClean(15);
    }

    @Test
    @Tag("long")
    void finishesIfTheSpareIsLostDuringARollback() throws Exception {
        lab.start(LabPlan.Store.ETCD3, 15);
        holdRollback();
        beginUpgrade().succeed();
        Node spare = lab.spare();
        UpgradeLab.Command rollback = lab.ctl("upgrade", "demo", "--rollback", "--force");
        cluster.await("the callback", () -> Files.exists(lab.directory().resolve("held")));
        loseNode(spare, rollback);

        lab.ctl("upgrade", "demo", "--finish", "--skip", spare.name(), "--force").succeed();
        lab.verify(17, cluster.others(spare));
    }

    @Test
    @Tag("long")
    void warnsIfAnotherMemberMayHaveAcceptedWritesInAnEarlierRollback() throws Exception {
        Node leader = lab.start(LabPlan.Store.ETCD3, 15);
        holdRollback();
        UpgradeLab.Command upgrade = beginUpgrade();
        awaitStep(upgrade, STEP_CONVERT);
        upgrade.process().destroyForcibly().waitFor();
        UpgradeLab.Command rollback = lab.ctl("upgrade", "demo", "--rollback", "--force");
        cluster.await("the callback", () -> Files.exists(lab.directory().resolve("held")));
        loseNode(leader, rollback);

        assertThat(
                        lab.shell(
                                "answer=n; ! matriarchctl upgrade demo --rollback --skip "
                                        + leader.name()))
                .contains("started the primary on " + leader.name(), "WILL BE LOST");
    }

    /** Makes a rollback wait before it starts the primary, until the daemon has been killed. */
    private void holdRollback() throws Exception {
        Path hook = lab.directory().resolve("hook");
        Files.writeString(
                hook,
                "[ $PG_MAJOR = 15 ] || exit 0; touch $(dirname $0)/held; while kill -0 $PPID; do sleep 1; done");
        lab.ctl(
                        "edit-config",
                        "demo",
                        "--force",
                        "-s",
                        "postgresql.callbacks.on_major_upgrade=sh " + hook)
                .succeed();
    }

    /** Returns when the command has failed and the member's key has expired. */
    private void loseNode(Node node, UpgradeLab.Command command) throws Exception {
        lab.killNode(node);
        assertThat(command.await()).isEqualTo(3);
        Node survivor = cluster.others(node).get(0);
        cluster.await(
                "the end of the key of " + node.name(),
                () ->
                        !survivor.request("GET", "/cluster", "")
                                .body()
                                .contains("\"name\": \"" + node.name()));
    }

    /** Each step is followed by a resumption or by a rollback, chosen at random. */
    private void inEachStep(String victim) throws Exception {
        List<String> rounds = new ArrayList<>();
        for (int step = 1; step <= 8; step++) {
            rounds.add(victim + ":" + step + ":" + (random.nextBoolean() ? "resume" : "rollback"));
        }
        rounds.add(victim + ":finish");
        lab.start(LabPlan.Store.ETCD3, 15);
        for (String round :
                System.getProperty("upgrade.rounds", String.join(",", rounds)).split(",")) {
            String[] words = round.split(":");
            if (words[1].equals("finish")) {
                interruptFinish(words[0]);
            } else {
                interruptUpgrade(words[0], Integer.parseInt(words[1]), words[2].equals("resume"));
            }
            System.out.println("passed round " + round);
        }
    }

    private void interruptUpgrade(String victim, int step, boolean resumes) throws Exception {
        Node leader = awaitSettled();
        Set<Long> before = lab.commits();
        UpgradeLab.Command command = beginUpgrade();
        awaitStep(command, step);
        Thread.sleep(random.nextInt(step == STEP_CONVERT ? 3000 : 300));
        kill(victim, command, leader);
        // A command that has begun its own rollback cannot be resumed.
        boolean resumed = resumes && !command.output().contains("returning to");
        if (resumed) {
            resume(step);
        }
        // Also after a successful upgrade, so that the next round can use this cluster.
        if (lab.ctl("upgrade", "demo", "--rollback", "--force")
                .succeed()
                .contains("WILL BE LOST")) {
            assertThat(resumed || command.output().contains("[" + STEP_START + "/8]")).isTrue();
            lab.expectOnly(before);
        }
        lab.verify(15, cluster.nodes());
        lab.verifyClean(15);
    }

    /** Returns when the command has ended and all daemons run again. */
    private void kill(String victim, UpgradeLab.Command command, Node leader) throws Exception {
        if (victim.equals("cli")) {
            command.process().destroyForcibly().waitFor();
            // An operator who finds the cluster paused must not be able to do harm.
            lab.ctl("resume", "demo").await();
        } else if (victim.equals("leader")) {
            cluster.lab().daemon(leader.name()).destroyForcibly().waitFor();
            lab.restart(leader);
        } else {
            Matcher plan = Pattern.compile("upgrade and start (\\w+)").matcher(command.output());
            assertThat(plan.find()).isTrue();
            Node first = cluster.node(plan.group(1));
            Node standby =
                    command.output().contains("[7/8]")
                            ? cluster.others(leader, first).get(0)
                            : first;
            lab.killNode(standby);
            lab.restart(standby);
        }
        command.await();
    }

    /** If the kill has left a step that cannot succeed, the command must have rolled back. */
    private void resume(int step) throws Exception {
        UpgradeLab.Command again = beginUpgrade();
        if (again.await() == 0) {
            lab.verify(17, cluster.others(lab.spare()));
        } else {
            assertThat(step).as(again.output()).isLessThan(3);
            assertThat(again.output()).contains("The upgrade was rolled back");
            lab.verify(15, cluster.nodes());
        }
    }

    private void interruptFinish(String victim) throws Exception {
        Node leader = awaitSettled();
        beginUpgrade().succeed();
        UpgradeLab.Command finish = lab.ctl("upgrade", "demo", "--finish", "--force");
        awaitStep(finish, 1);
        kill(victim, finish, leader);
        if (finish.await() != 0) {
            cluster.awaitPrimary(cluster.nodes());
            lab.ctl("upgrade", "demo", "--finish", "--force").succeed();
        }
        lab.verify(17, cluster.nodes());
        lab.amcheck(17, cluster.nodes());
        lab.verifyClean(17);
    }

    private Node awaitSettled() {
        Node leader = cluster.awaitHealthy();
        cluster.awaitSynchronous(leader, cluster.others(leader));
        return leader;
    }

    private UpgradeLab.Command beginUpgrade() throws Exception {
        return lab.ctl("upgrade", "demo", "--bin-dir", UpgradeLab.binDir(17), "--force");
    }

    /** Polls quickly, because some steps take only a few milliseconds. */
    private static void awaitStep(UpgradeLab.Command command, int step) throws Exception {
        long end = System.nanoTime() + Duration.ofMinutes(10).toNanos();
        boolean alive = true;
        while (!command.output().contains("[" + step + "/")) {
            assertThat(alive && System.nanoTime() - end < 0).as(command.output()).isTrue();
            alive = command.process().isAlive();
            Thread.sleep(10);
        }
    }
}
