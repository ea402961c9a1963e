package io.matriarch.cli.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.plugin.RaftAdministration;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The order of the patching, where it stops, and which host may stop. */
class RollingPatchTest implements RollingPatch.Hosts {
    private final FakeCluster cluster = new FakeCluster();
    private final Set<String> downVoters = new HashSet<>();
    private List<String> voterHosts = List.of("h1", "h2", "h3");
    private Consumer<String> duringCommand = _ -> {};
    private String lost = "";

    @AfterEach
    void close() {
        cluster.close();
    }

    @Override
    public List<String> members() {
        return List.of("pg1", "pg2", "pg3");
    }

    @Override
    public Map<String, String> witnesses() {
        return Map.of("w", "h3");
    }

    @Override
    public List<RaftAdministration.Member> voters() {
        return voterHosts.stream()
                .map(
                        host ->
                                new RaftAdministration.Member(
                                        host + ":2222",
                                        true,
                                        !downVoters.contains(host),
                                        "",
                                        0,
                                        0,
                                        ""))
                .toList();
    }

    @Override
    public List<String> obstacles() {
        return List.of();
    }

    @Override
    public String title(String node) {
        return "patch " + node;
    }

    @Override
    public void runCommand(String node, Consumer<String> report) {
        duringCommand.accept(node);
    }

    @Override
    public void restart(String node) {
        cluster.actions.add("reboot " + node);
        if (node.equals(lost)) {
            cluster.server(node).state = "stopped";
        }
    }

    private Verdict run() throws InterruptedException {
        cluster.actions.clear();
        return cluster.runner()
                .run(new RollingPatch(cluster.session, this, Duration.ofSeconds(5)), true);
    }

    private List<String> reboots() {
        return cluster.actions.stream()
                .map(
                        action ->
                                action.replaceFirst("^switch.*", "switchover")
                                        .replace("reboot ", ""))
                .toList();
    }

    private List<String> mayStop(String node) {
        return new StopCheck(ClusterHealth.of(cluster, cluster.session.picture().view()), voters())
                .obstacles(node);
    }

    @Test
    void stopsAtAHostThatDoesNotComeBackAndResumes() throws Exception {
        lost = "pg2";
        assertThat(run()).isEqualTo(Verdict.REFUSED);
        assertThat(reboots()).containsExactly("w", "pg2");
        assertThat(run()).isEqualTo(Verdict.REFUSED);
        assertThat(reboots()).isEmpty();

        lost = "";
        cluster.server("pg2").state = "running";
        assertThat(mayStop("pg3")).singleElement().asString().contains("rolling update");
        assertThat(run()).as(cluster::output).isEqualTo(Verdict.DONE);
        assertThat(reboots()).containsExactly("pg2", "pg3", "switchover", "pg1");
    }

    @Test
    void doesNotBeginWhileAVoterIsDown() throws Exception {
        downVoters.add("h3");
        assertThat(run()).isEqualTo(Verdict.REFUSED);
        assertThat(cluster.run()).isEmpty();
    }

    @Test
    void doesNotRebootAMemberThatHasBecomeTheLeaderDuringItsCommand() throws Exception {
        duringCommand = node -> cluster.lead(node.equals("pg2") ? "pg2" : "pg1");
        assertThat(run()).isEqualTo(Verdict.REFUSED);
        assertThat(reboots()).containsExactly("w");
    }

    @Test
    void doesNotRebootIfAnotherHostIsLostDuringTheCommand() throws Exception {
        duringCommand = _ -> cluster.server("pg3").state = "stopped";
        assertThat(run()).isEqualTo(Verdict.REFUSED);
        assertThat(reboots()).isEmpty();
    }

    @Test
    void onlyAStandbyOrWitnessOfAHealthyClusterMayStop() {
        assertThat(mayStop("pg2")).isEmpty();
        assertThat(mayStop("pg1")).containsExactly("pg1 is the leader; switch over first");

        downVoters.add("h3");
        assertThat(mayStop("h3")).isEmpty();
        assertThat(mayStop("pg2")).containsExactly("the Raft voter h3:2222 is not healthy");

        downVoters.clear();
        cluster.server("pg3").state = "stopped";
        assertThat(mayStop("pg3")).isEmpty();
        assertThat(mayStop("pg2")).singleElement().asString().startsWith("pg3 is not running");
    }

    @Test
    void aNodeThatWritesNeedMustNotStop() {
        voterHosts = List.of("h1", "h2");
        assertThat(mayStop("h2")).singleElement().asString().contains("quorum");

        cluster.put("config", "{'synchronous_mode':true,'synchronous_mode_strict':true}");
        assertThat(mayStop("pg2")).isEmpty();
        cluster.tags("pg3", "{'nosync':true}");
        assertThat(mayStop("pg2")).singleElement().asString().contains("commits would wait");
    }
}
