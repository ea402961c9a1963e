package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The format of scenario files, and its description in the manual. */
class ScenarioParserTest {
    private static final Path MANUAL = Path.of("../dev/docs/simulator.md");

    @Test
    void aScenarioIsPrintedAsItWasRead() {
        String text =
                """
                ends-with SET_BACK NO_QUORUM
                dcs consul
                config ttl=20 loop_wait=2 retry_timeout=5 primary_start_timeout=0 failsafe_mode=true
                write-rate 0
                clock-drift on
                ctl-members on
                noise 77
                member one start=0s nofailover no-guardian
                member two start=1.25s patroni foreign-data

                at 10.001s: back-up-dcs old
                after 0s: partition primary two for 0.5s
                when two is streaming: edit-config synchronous_mode=quorum synchronous_node_count=2
                at 100s: restore-dcs old
                at 100s: end-faults
                """;

        assertThat(ScenarioParser.parse("file", text).text()).isEqualTo(text);
    }

    /** A semicolon stands for a line break. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    dcs redis | 1: expected one of exact, etcd,
                    dcs etcd;dcs consul | 2: expected only one "dcs" line
                    members 3 | 1: expected one of ends-with, dcs,
                    config ttl=long | 1: expected a number for ttl
                    config ttl 30 | 1: expected a setting, such as
                    ends-with FAILURE | 1: expected one of SET_BACK,
                    member a;member a | 2: expected a member name that is not in use
                    member a witness | 1: expected one of nofailover,
                    at 1s: pause | 1: expected a member line
                    member a;;at 5: pause | 3: expected seconds, such as 30s
                    member a;at 5s pause | 2: expected a step, such as
                    member a;at 5s: explode a | 2: expected one of add-logical-slot,
                    member a;at 5s: isolate | 2: expected "isolate MEMBER [for SECONDS]"
                    member a;at 5s: restart a for 1s | 2: expected "restart MEMBER"
                    member a;at 5s: isolate b | 2: expected a member, one of a
                    member a;when b is down: pause | 2: expected a member, one of a
                    member a;when a is sad: pause | 2: expected one of at-end-of-wal, confirmed, down,
                    member a;at 5s: pause;at 4s: pause | 3: expected 5s or later
                    member a;at 5s: restore-dcs old | 2: expected the name of an earlier backup
                    member a;at 5s: edit-config primary_start_timeout=1 | 2: expected a setting that
                    member a;at 5s: edit-config ttl=x | 2: expected a number for ttl
                    member a;at 5s: pause | 2: expected a last step
                    member a;at 5s: end-faults;at 6s: pause | 3: expected nothing after end-faults
                    """)
    void aMalformedFileIsReportedWithItsLine(String text, String error) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ScenarioParser.parse("bad.scenario", text.replace(';', '\n')))
                .withMessageStartingWith("bad.scenario:" + error);
    }

    @Test
    void theManualListsEveryFault() throws IOException {
        String manual = Files.readString(MANUAL);

        assertThat(FaultKinds.all())
                .map(kind -> "`" + kind.usage().replace(" [for SECONDS]", "") + "`")
                .allSatisfy(usage -> assertThat(manual).contains(usage));
    }

    @Test
    void theSpecificationListsEveryAssumptionAndEveryCauseForTheOperator() throws IOException {
        String specification = Files.readString(Path.of("../docs/election.md"));
        assertThat(Assumption.values())
                .allSatisfy(it -> assertThat(specification).contains("`" + it.name() + "`"));
        assertThat(OperatorCause.values())
                .allSatisfy(it -> assertThat(specification).contains(it.phrase()));
    }

    @Test
    void theExampleOfTheManualPasses() throws IOException {
        Quiet.engine();
        String example = Files.readString(MANUAL).split("```text\n")[1].split("```")[0];
        Scenario scenario = ScenarioParser.parse("example", example);

        assertThat(Simulation.of(scenario, 1, Cluster.Wrapping.NONE).run().violation()).isEmpty();
    }
}
