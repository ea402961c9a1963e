package io.matriarch.problems;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.Plans;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A member is promoted while the archive is unwritable, and is then lost. */
@Tag("real")
@Tag("long")
class ArchiveGapProblemTest {
    private static final String PARAMETERS =
            """
                archive_mode: 'on'
                archive_command: test ! -f ../full && test ! -f ../refuse-%f && test ! -f ../archived-%f && cp %p ../archived-%f
                restore_command: cp ../archived-%f %p
                unix_socket_directories:\
            """;

    @RegisterExtension final TestCluster cluster = new TestCluster();
    private final Operator operator = new Operator(cluster);

    @Test
    void theNextLeaderReportsTheGapUntilItHasClosedIt() throws Exception {
        Node first =
                cluster.start(
                        Plans.replace(
                                LabPlan.three().timed(20, 2, 3),
                                "    unix_socket_directories:",
                                PARAMETERS));
        Path directory = cluster.lab().directory();
        Path full = Files.createFile(directory.resolve("full"));
        Path refusal = Files.createFile(directory.resolve("refuse-00000002.history"));
        Node second = cluster.others(first).get(0);
        cluster.lab().tool("", "switchover", "--candidate", second.name(), "--force");
        cluster.awaitPrimary(List.of(second));
        cluster.awaitHealthy();
        String segment = second.value("select pg_walfile_name(pg_switch_wal())");
        second.commitRows("later");
        cluster.awaitReplication(second, cluster.others(second));
        second.kill();
        Files.delete(full);

        Node third = cluster.awaitPrimary(cluster.others(second));
        assertThat(operator.awaitOnly(third, "member_down", "archive_gap"))
                .contains("cannot reach timeline 3", "could not archive \"00000002.history\"");
        assertThat(directory.resolve("archived-" + segment)).exists();

        second.start();
        operator.awaitOnly(third, "archive_gap");
        Files.delete(refusal);
        operator.awaitNoProblems();
        assertThat(directory.resolve("archived-00000002.history")).exists();
    }
}
