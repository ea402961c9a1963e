package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberFile;
import io.matriarch.lab.ToolRun;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** See {@link FaultRounds}: with synchronous replication no acknowledged row is lost. */
@Tag("real")
class SynchronousRoundsTest {
    private static final int ROUNDS = Integer.getInteger("faults.rounds", 25);

    private static long lost(int standbys, String mode, boolean strict, int randomRounds)
            throws Exception {
        String settings =
                "maximum_lag_on_failover: 1048576\n"
                        + "    synchronous_mode: "
                        + mode
                        + "\n    synchronous_mode_strict: "
                        + strict;
        LabPlan plan =
                LabPlan.three()
                        .withMembers(standbys + 1)
                        .customized(
                                (name, yaml) ->
                                        yaml.replace("maximum_lag_on_failover: 1048576", settings));
        String title =
                "Synchronous rounds %s%s %d".formatted(mode, strict ? " strict" : "", standbys);
        return new FaultRounds(plan, title)
                .startingWith(Fault.CUT_OFF_PAST_THE_LEASE)
                .with(new Operator())
                .run(1 + randomRounds);
    }

    /** A third of the faults meets a set of standbys that is being changed. */
    private static final class Operator implements FaultRounds.Guest {
        @Override
        public void act(Lab lab, int round) throws Exception {
            if (round % 3 == 0) {
                String count = "synchronous_node_count=" + (2 - round / 3 % 2);
                List<String> command =
                        lab.toolOf(
                                LabPlan.Product.MATRIARCH,
                                "edit-config",
                                MemberFile.SCOPE,
                                "-s",
                                count,
                                "--force");
                // Beside other clusters the tool may not get the time to reach the store in its
                // five seconds; an operator would type it again.
                ToolRun run = lab.run(command, "");
                for (int again = 0; again < 2 && run.code() != 0; again++) {
                    System.out.println(run.output());
                    run = lab.run(command, "");
                }
                assertThat(run.code()).as(run.output()).isZero();
            }
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void manyRounds(int standbys) throws Exception {
        assertThat(lost(standbys, "on", false, ROUNDS)).isZero();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void manyRoundsInStrictMode(int standbys) throws Exception {
        assertThat(lost(standbys, "on", true, ROUNDS)).isZero();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void manyRoundsInQuorumMode(int standbys) throws Exception {
        assertThat(lost(standbys, "quorum", false, ROUNDS)).isZero();
    }

    /** Else the rounds above prove nothing. */
    @Tag("long")
    @Test
    void theFirstFaultLosesRowsWithoutTheMode() throws Exception {
        assertThat(lost(2, "off", false, 0)).isPositive();
    }
}
