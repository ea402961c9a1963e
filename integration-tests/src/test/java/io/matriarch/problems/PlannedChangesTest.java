package io.matriarch.problems;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberFile;
import io.matriarch.lab.Signals;
import io.matriarch.lab.ToolRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A planned change that goes well logs no warning on any member. */
@Tag("real")
@Tag("long")
class PlannedChangesTest {
    /** PostgreSQL's lines have a time zone and a PID before the level. */
    private static final Pattern ALARMING =
            Pattern.compile(
                    "^\\S+ \\S+ (WARNING|ERROR|CRITICAL): |after failure|has the nosync tag");

    /** Each daemon logs this once, some time after its start. */
    private static final Pattern OLD_ETCD = Pattern.compile("etcd [0-9.]+ may ");

    @RegisterExtension final TestCluster cluster = new TestCluster();

    private final Map<String, Integer> linesRead = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private boolean synchronous;

    @Test
    void onAGeneratedCluster() throws Exception {
        synchronous = true;
        cluster.startGenerated();
        runChanges();
    }

    @Test
    void onEtcd() throws Exception {
        cluster.start(LabPlan.three().timed(30, 2, 10));
        runChanges();
    }

    private void runChanges() throws Exception {
        settle("bootstrap");
        warnings.clear();

        ctl("switchover", "--candidate", standby().name());
        ctl("restart", "--rolling");
        ctl("restart", standby().name());
        ctl("restart", cluster.awaitHealthy().name());
        stopAndStart(standby());
        stopAndStart(cluster.awaitHealthy());
        assertThat(warnings).isEmpty();

        Node primary = cluster.awaitHealthy();
        standby().kill();
        cluster.await(
                "a warning about a member that was killed",
                () -> !primary.logLines("WARNING: problem member_").isEmpty());
        Signals.kill(cluster.lab().postmaster(cluster.lab().member(primary.name())));
        cluster.await(
                "a warning about a crash",
                () -> !primary.logLines("WARNING: PostgreSQL has exited").isEmpty());
    }

    private Node standby() throws Exception {
        return synchronous
                ? cluster.node(cluster.lab().picture().synchronousStandby().orElseThrow())
                : cluster.others(cluster.awaitHealthy()).get(0);
    }

    private void ctl(String command, String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(command, MemberFile.SCOPE, "--force"));
        arguments.addAll(List.of(options));
        ToolRun run = cluster.lab().tool("", arguments.toArray(String[]::new));
        assertThat(run.code()).as(run.output()).isZero();
        settle(String.join(" ", arguments));
    }

    /** systemd also stops the daemon with SIGTERM. */
    private void stopAndStart(Node node) throws Exception {
        node.stop();
        cluster.await(
                "explain to show the missing member",
                () -> cluster.lab().tool("", "explain").output().contains("has left the cluster"));
        collect("stop of " + node.name());
        node.start();
        settle("start of " + node.name());
        // On a busy machine, the first connection of a new JVM can be too slow.
        String own = "start of %1$s, on %1$s: ".formatted(node.name());
        warnings.removeIf(line -> line.startsWith(own) && line.contains("timed out"));
    }

    private void settle(String step) throws Exception {
        cluster.awaitHealthy();
        cluster.await("no problems", () -> new Operator(cluster).check().code() == 0);
        cluster.await(
                "a synchronous standby",
                () -> !synchronous || cluster.lab().picture().synchronousStandby().isPresent());
        collect(step);
    }

    private void collect(String step) throws Exception {
        for (Node node : cluster.nodes()) {
            List<String> lines = node.logLines("");
            lines.stream()
                    .skip(linesRead.getOrDefault(node.name(), 0))
                    .filter(ALARMING.asPredicate())
                    .filter(OLD_ETCD.asPredicate().negate())
                    .forEach(line -> warnings.add(step + ", on " + node.name() + ": " + line));
            linesRead.put(node.name(), lines.size());
        }
    }
}
