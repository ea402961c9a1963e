package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.memory.MemoryGate;
import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.SnapshotDocument;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is only read comes from a member, and from the members while the store is silent. */
class MemberAnswersTest {
    private static final String SNAPSHOT = "GET /snapshot";

    private CtlRun ctl;

    @BeforeEach
    void open() throws IOException {
        ctl = new CtlRun().threeMembers().knowsAMember();
    }

    @AfterEach
    void close() {
        ctl.close();
    }

    /** What the store holds, as the member at the stub server tells it. */
    private String told(String path, boolean fresh) {
        Duration age = Duration.ofSeconds(fresh ? 0 : 42);
        return DocumentCodec.text(SnapshotDocument.of(path, fresh, age, ctl.snapshot()));
    }

    private void silence() {
        ctl.dcs(MemoryGate.State.SILENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"list", "topology", "list -f json", "show-config", "dsn", "history"})
    void aMemberThatHasTheStoreOpenIsEnough(String words) {
        CtlRun.Result direct = ctl.run("", words.split(" "));
        String answer = told("/service/demo", true);
        ctl.answers(SNAPSHOT, 200, answer);
        silence();
        CtlRun.Result result = ctl.run("", words.split(" "));
        assertThat(result.err()).isEmpty();
        assertThat(result.code()).isZero();
        assertThat(result.out()).isEqualTo(direct.out());
    }

    @Test
    void showConfigNeverPrintsAMaskedConfiguration() {
        ctl.key("config", "{\"postgresql\": {\"pre_promote\": \"fence\"}}");
        ctl.answers(SNAPSHOT, 200, told("/service/demo", true).replace("fence", "<hidden>"));
        assertThat(ctl.run("", "show-config").out()).contains("pre_promote: fence");
        silence();
        CtlRun.Result refused = ctl.run("", "show-config");
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err()).contains("hides its commands", "ctl.authentication");
        assertThat(ctl.run("", "list", "-f", "json").out()).contains("pg1");
    }

    @Test
    void editConfigStoresNoMaskedValue() {
        CtlRun.Result result =
                ctl.run("", "edit-config", "-p", "archive_command=<hidden>", "--force");
        assertThat(result.err()).contains("archive_command: \"<hidden>\" stands for a value");
        assertThat(ctl.stored("config").orElseThrow()).doesNotContain("<hidden>");
    }

    @Test
    void aMemberOfAnotherClusterIsNotHeeded() {
        ctl.answers(SNAPSHOT, 200, told("/service/other", true));
        ctl.member("pg4", 15434, "\"state\":\"running\"");
        assertThat(ctl.run("", "list").out()).contains("| pg4 ");
    }

    @Test
    void whileTheStoreIsSilentMembersTellWhatTheyKnowAndAre() {
        ctl.answers(SNAPSHOT, 200, told("/service/demo", false))
                .answers(
                        "GET /patroni",
                        200,
                        "{\"state\": \"running\", \"role\": \"replica\", \"timeline\": 1,"
                                + " \"xlog\": {\"received_location\": 67425824,"
                                + " \"replayed_location\": 67425824}}");
        silence();
        CtlRun.Result result = ctl.calledAs("matriarchctl").run("", "list");
        assertThat(result.err())
                .startsWith(
                        "The DCS is unreachable. Showing the state that the member at"
                                + " http://127.0.0.1:")
                .contains(" read 42 s ago, ")
                .hasLineCount(1);
        // The leader has stopped its writes meanwhile, and says so itself.
        assertThat(result.out()).contains("| pg1 ", "| pg2 ").doesNotContain("Leader");
        assertThat(result.code()).as("nobody can say").isEqualTo(4);
    }

    @Test
    void aLeaderThatGoesOnWithoutTheStoreSaysWhy() {
        ctl.answers(SNAPSHOT, 200, told("/service/demo", false))
                .answers(
                        "GET /patroni",
                        200,
                        "{\"state\": \"running\", \"role\": \"primary\", \"timeline\": 1,"
                                + " \"matriarch\": {\"failsafe\": \"pg1 leads without DCS\"}}");
        silence();
        assertThat(ctl.calledAs("matriarchctl").run("", "list").out())
                .contains(" Failsafe mode: pg1 leads without DCS");
    }

    @Test
    void aMemberThatIsGoneIsShownAsSuch() {
        String answer = told("/service/demo", false);
        ctl.answers(SNAPSHOT, 200, answer).answers("GET /patroni", 200, "");
        silence();
        assertThat(ctl.run("", "topology").out()).contains("| Leader  | no answer |");
    }

    @Test
    void theWhyIsToldTooWhileTheStoreIsSilent() {
        ctl.answers(SNAPSHOT, 200, told("/service/demo", false))
                .answers("GET /patroni", 200, "")
                .answers("GET /explain", 200, ExplainTest.TOLD);
        silence();
        assertThat(ctl.run("", "explain").out()).startsWith("pg1 has been the leader since ");
    }

    @Test
    void programsGetNoOldPicture() {
        ctl.answers(SNAPSHOT, 200, told("/service/demo", false));
        silence();
        CtlRun.Result result = ctl.run("", "list", "-f", "json");
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).startsWith("Error: The DCS is unavailable: ").hasLineCount(1);
    }

    @Test
    void whoeverWritesToTheStoreReadsItToo() {
        ctl.answers(SNAPSHOT, 200, told("/service/demo", true));
        silence();
        assertThat(ctl.run("", "edit-config", "--set", "ttl=25", "--force").err())
                .startsWith("Error: The DCS is unavailable: ");
        assertThat(ctl.requests).isEmpty();
    }
}
