package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The questions before a cluster is gone. */
class RemoveTest {
    private CtlRun ctl;

    @BeforeEach
    void open() throws IOException {
        ctl = new CtlRun().threeMembers();
    }

    @AfterEach
    void close() {
        ctl.close();
    }

    @Test
    void threeAnswersRemoveAClusterThatHasALeader() {
        CtlRun.Result result = ctl.run("demo\nYes I am aware\npg1\n", "remove", "demo");
        assertThat(result.out())
                .startsWith("+ Cluster: demo (7711187191231420287) ")
                .endsWith(
                        "Please confirm the cluster name to remove: You are about to remove all"
                                + " information in DCS for demo, please type: \"Yes I am aware\":"
                                + " This cluster currently is healthy. Please specify the leader"
                                + " name to continue: ");
        assertThat(result.err()).contains("pg1, pg2, pg3");
        assertThat(result.code()).isZero();
        assertThat(ctl.stored("config")).isEmpty();
        assertThat(ctl.stored("leader")).isEmpty();
    }

    @Test
    void withoutALeaderTwoWillDo() {
        ctl.store.delete(CtlRun.scope("demo"), "leader");
        CtlRun.Result result = ctl.run("demo\nYes I am aware\n", "remove", "demo", "-f", "tsv");
        assertThat(result.out()).startsWith("Cluster\tMember\t");
        assertThat(result.code()).isZero();
        assertThat(ctl.stored("config")).isEmpty();
    }

    /** The key of a leader that was stopped last stays until it expires. */
    @Test
    void aStoppedLeaderNeedsNoThirdAnswer() {
        ctl.member("pg1", 15431, "\"state\":\"stopped\",\"role\":\"demoted\"");
        CtlRun.Result result = ctl.run("demo\nYes I am aware\n", "remove", "demo");
        assertThat(result.code()).as(result.err()).isZero();
        assertThat(ctl.stored("leader")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "dem, Cluster names specified do not match",
        "demo;yes, 'You did not exactly type \"Yes I am aware\"'",
        "demo;Yes I am aware;pg2, You did not specify the current leader of the cluster"
    })
    void anyOtherAnswerKeepsIt(String answers, String reason) {
        CtlRun.Result result = ctl.run(answers.replace(';', '\n') + "\n", "remove", "demo");
        assertThat(result.err()).isEqualTo("Error: " + reason + "\n");
        assertThat(result.code()).isEqualTo(1);
        assertThat(ctl.stored("config")).isPresent();
    }

    @Test
    void theEndOfTheInputKeepsIt() {
        CtlRun.Result result = ctl.run("demo\n", "remove", "demo");
        assertThat(result.err()).isEqualTo("Aborted!\n");
        assertThat(ctl.stored("config")).isPresent();
    }
}
