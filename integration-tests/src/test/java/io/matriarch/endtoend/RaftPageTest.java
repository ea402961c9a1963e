package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.election.Commit;
import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.election.Workload;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.ToolRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the runbooks of docs/raft.md as they are written. */
@Tag("real")
@Tag("long")
class RaftPageTest {
    private static final String PAGE = "raft.md";
    private static final Pattern SAMPLE = Pattern.compile("192\\.168\\.1\\.(\\d+):2222");
    private static final Pattern READ_ONLY = Pattern.compile(" (status|list|show-config) ");
    private static final String NEW_HOST = "14";

    @RegisterExtension final TestCluster cluster = new TestCluster();

    /** Maps the last number of a sample address to a port on the loopback interface. */
    private final Map<String, Integer> ports = new HashMap<>();

    private final List<Process> witnesses = new ArrayList<>();
    private Lab lab;
    private Node primary;
    private List<Node> replicas;

    @BeforeEach
    void start() throws Exception {
        primary = cluster.start(LabPlan.three().on(LabPlan.Store.RAFT).timed(30, 2, 10));
        lab = cluster.lab();
        replicas = cluster.others(primary);
        ports.put("11", raftPort(replicas.get(0)));
        ports.put("12", raftPort(replicas.get(1)));
        ports.put("13", raftPort(primary));
    }

    @Test
    void threeVotersGrowToFiveAndShrinkToThreeAndThenSurviveALoss() throws Exception {
        try (Workload workload = Workload.start(cluster, List.of(primary))) {
            for (int port : LoopbackPorts.free(2)) {
                // The second new member must also list the first one.
                String partner = witnesses.isEmpty() ? "" : ", 127.0.0.1:" + ports.get(NEW_HOST);
                ports.put(NEW_HOST, port);
                startWitness(port, partner);
                assertThat(run("Add a member", 1)).contains(":" + port + " is a voter.");
            }
            awaitStatus("5 of 5; failures tolerated: 2.");

            for (Node removed : replicas) {
                ports.put(NEW_HOST, raftPort(removed));
                assertThat(run("Remove a member", 0)).contains("is no longer a voter.");
                removed.stop();
            }
            awaitStatus("3 of 3; failures tolerated: 1.");

            witnesses.get(0).destroyForcibly().waitFor();
            cluster.await(
                    "check store reports the voter that is down",
                    () -> lab.tool("", "check", "store").output().contains("1 of 3 DCS servers"));
            changeLoopWait();
            workload.awaitCommits(primary);
            assertNoFailedWrite(workload.commits());
        }
    }

    @Test
    void aReplicaSurvivesAloneAndStaysPrimaryWhenTheOthersReturn() throws Exception {
        Node survivor = replicas.get(0);
        List<Node> lost = cluster.others(survivor);
        changeLoopWait();
        try (Workload workload = Workload.start(cluster)) {
            workload.awaitCommits(primary);
            assertThat(lab.tool("", "raft", "recover", "demo", "--force").code()).isEqualTo(3);
            for (Node node : lost) {
                lab.loseNode(node.name());
            }

            String runbook = "Recover from a lost majority";
            assertThat(run(runbook, 0))
                    .contains("split-brain", "Created a new Raft group")
                    .endsWith(survivor.name() + " is the leader.\n");
            assertThat(run(runbook, 1)).contains("loop_wait: 3");
            cluster.awaitPrimary(List.of(survivor));
            workload.awaitCommits(survivor);

            for (Node node : lost) {
                node.start();
            }
            for (Node node : lost) {
                cluster.await(
                        node.name() + " has learned of the recovery",
                        () -> !node.logLines("was replaced by a recovery").isEmpty());
                cluster.await(
                        node.name() + " waits", () -> !node.logLines("is not a voter").isEmpty());
            }
            run(runbook, 2);
            awaitStatus("healthy voters: 3 of 3");
            assertThat(cluster.awaitHealthy()).isSameAs(survivor);
            workload.awaitCommits(survivor);
            workload.assertNoSplitBrain();
            assertNoFailedWrite(
                    workload.commits().stream()
                            .filter(commit -> commit.member().equals(survivor.name()))
                            .toList());
        }
    }

    private void changeLoopWait() throws Exception {
        assertThat(primary.request("PATCH", "/config", "{\"loop_wait\": 3}").statusCode())
                .isEqualTo(200);
    }

    private void awaitStatus(String text) {
        cluster.await(text, () -> run("Show the voters", 0).contains(text));
    }

    /** A writer numbers its attempts, so a failed one leaves a gap. */
    private static void assertNoFailedWrite(List<Commit> commits) {
        List<Long> attempts =
                commits.stream().map(c -> Long.parseLong(c.id().replaceAll(".*-", ""))).toList();
        assertThat(attempts.get(attempts.size() - 1) - attempts.get(0) + 1)
                .as("attempts from the first commit to the last")
                .isEqualTo(attempts.size());
    }

    private void startWitness(int port, String morePartners) throws Exception {
        String section =
                local(Manual.chapter(PAGE, "Add a member").get(0).text())
                        .replace("]", morePartners + "]")
                        .replace("/var/lib/matriarch/raft", lab.directory() + "/raft-" + port)
                        .replace("a long random text", lab.password());
        Path file = lab.directory().resolve("witness-" + port + ".yml");
        Files.writeString(file, "scope: demo\nname: witness-" + port + "\n" + section);
        Path ctl = Path.of(lab.toolOf(LabPlan.Product.MATRIARCH).get(0));
        String launcher = ctl.resolveSibling("matriarch").toString();
        String log = "witness-" + port + ".log";
        witnesses.add(lab.startBeside(List.of(launcher, "witness", file.toString()), log));
        cluster.await(
                "the new member waits",
                () -> Files.readString(lab.directory().resolve(log)).contains("is not a voter"));
    }

    /** Runs one block of commands, confirms each question, and returns the output. */
    private String run(String chapter, int block) throws Exception {
        StringBuilder output = new StringBuilder();
        for (String line : Manual.chapter(PAGE, chapter).get(block).lines()) {
            String[] words = local(line).split(" ");
            assertThat(words[0]).isEqualTo("matriarchctl");
            String[] arguments = Arrays.copyOfRange(words, 1, words.length);
            ToolRun run = lab.tool("y\n", arguments);
            // On a busy machine, a new process can miss the timeout of its first DCS request.
            for (int i = 0; i < 3 && run.code() != 0 && READ_ONLY.matcher(line).find(); i++) {
                run = lab.tool("", arguments);
            }
            System.out.println("$ " + String.join(" ", words) + "\n" + run.output());
            assertThat(run.code()).as("%s%n%s", line, run.output()).isZero();
            output.append(run.output());
        }
        return output.toString();
    }

    private String local(String text) {
        return Manual.local(
                SAMPLE.matcher(text).replaceAll(host -> "127.0.0.1:" + ports.get(host.group(1))));
    }

    private int raftPort(Node node) throws Exception {
        return lab.member(node.name()).storePort();
    }
}
