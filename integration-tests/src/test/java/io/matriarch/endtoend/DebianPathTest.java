package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The whole lab on servers that Debian's packages made, with the files as they are taught. */
@Tag("real")
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DebianPathTest implements LectureSteps, PlannedSteps {
    private static final StepTable STEPS = new StepTable();
    private static final DebianMachines MACHINES = new DebianMachines(STEPS);

    @RegisterExtension
    static final Course COURSE =
            new Course(
                    TaughtFile.SCOPE,
                    LabPlan.three()
                            .withProxies(true)
                            .customized(
                                    (name, yaml) ->
                                            LectureSteps.withCallbacks(
                                                    name, yaml, TaughtFile.of(name, yaml))),
                    MACHINES,
                    STEPS);

    @Override
    public Course course() {
        return COURSE;
    }

    @Override
    public String systemIdentifier() {
        return MACHINES.systemIdentifier();
    }

    @Test
    @Order(15)
    void aLeaderWithoutNetworkIsReplaced() throws Exception {
        String lost = COURSE.leader();
        int timeline = COURSE.timeline();
        COURSE.lab().member(lost).cutOff();
        COURSE.awaitPicture(
                "another leader", p -> p.leader().filter(name -> !name.equals(lost)).isPresent());
        String next = COURSE.leader();
        COURSE.writers().awaitRow(next);
        COURSE.writers().assertNeverTwo();
        COURSE.saw("lost network", lost + " took no writes any more when " + next + " began");

        COURSE.lab().member(lost).reconnect();
        COURSE.awaitLeader(next);
        assertThat(COURSE.row(lost).follows()).isTrue();
        assertThat(COURSE.timeline()).isEqualTo(timeline + 1);
        COURSE.saw("healed", lost + " is a replica of " + next);
    }

    @Test
    @Order(16)
    void withoutALeaderTheOperatorChooses() throws Exception {
        PauseTest.pause(COURSE);
        PauseTest.replaceDeadPrimary(COURSE, MACHINES::stopServer);
        COURSE.saw("manual failover", "nobody led in maintenance mode until the operator chose");
    }
}
