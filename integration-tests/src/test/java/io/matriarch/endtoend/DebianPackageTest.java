package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The beginning of {@link DebianPathTest}, on two machines, and a failover. */
@Tag("real")
@Tag("long")
class DebianPackageTest {
    private static final StepTable STEPS = new StepTable();

    @RegisterExtension
    static final Course COURSE =
            new Course(
                    TaughtFile.SCOPE,
                    LabPlan.three().withMembers(2).customized(TaughtFile::of),
                    new DebianMachines(STEPS),
                    STEPS);

    @Test
    void whatThePackagesMadeBecomesACluster() throws Exception {
        assertThat(COURSE.leader()).isEqualTo("node1");
        COURSE.stopService("node1");
        COURSE.awaitPicture("node2 leading", p -> p.leader().filter("node2"::equals).isPresent());
        COURSE.writers().awaitRow("node2");
        assertThat(COURSE.ask("node2", "select note from lesson")).isEqualTo("kept");
        assertThat(COURSE.ask("node2", "show work_mem")).isEqualTo("6MB");
        COURSE.saw("failover", "node2 leads, with the rows and settings of the first server");
    }
}
