package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands for one member: {@code dsn}, and {@code query} as far as it needs no server. */
class OneMemberTest {
    private CtlRun ctl;

    @BeforeEach
    void open() throws IOException {
        ctl = new CtlRun().threeMembers();
    }

    @AfterEach
    void close() {
        ctl.close();
    }

    @ParameterizedTest
    @CsvSource({
        "dsn, 15431",
        "dsn demo, 15431",
        "dsn -r primary, 15431",
        "dsn -r replica, 15432",
        "dsn demo --member pg3, 15433"
    })
    void dsnTellsWhereAMemberIs(String words, int port) {
        CtlRun.Result result = ctl.run("", words.split(" "));
        assertThat(result.err()).isEmpty();
        assertThat(result.out()).isEqualTo("host=127.0.0.1 port=" + port + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "dsn -m pg9, Can not find a suitable member",
        "dsn -r standby-leader, Can not find a suitable member",
        "dsn -r any -m pg1, --role and --member are mutually exclusive options",
        "query -r any -m pg1 -c x, --role and --member are mutually exclusive options",
        "query --superuser -U x -c x, --superuser cannot be used with --username or --password",
        "query, You need to specify either --command or --file",
        "query -c x -f y, --file and --command are mutually exclusive options"
    })
    void whatCannotBeIsOneSentence(String words, String reason) {
        CtlRun.Result result = ctl.run("", words.split(" "));
        assertThat(result.err()).isEqualTo("Error: " + reason + "\n");
        assertThat(result.code()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "-m pg9, No connection to member pg9 is available",
        "-r standby-leader, No connection to role 'standby-leader' is available"
    })
    void aQueryWithoutAMemberIsARowAsScriptsKnowIt(String words, String reason) {
        CtlRun.Result result = ctl.run("", ("query -c x " + words).split(" "));
        assertThat(result.out()).isEqualTo("2026-11-23 12:00:00\t" + reason + "\n");
        assertThat(result.code()).isZero();
        assertThat(ctl.calledAs("matriarchctl").run("", "query", "-c", "x", "-m", "pg9").code())
                .isEqualTo(3);
    }

    @Test
    void withoutALeaderThereIsNoConnection() {
        ctl.store.delete(CtlRun.scope("demo"), "leader");
        assertThat(ctl.run("", "query", "-c", "x").out())
                .isEqualTo("2026-11-23 12:00:00\tNo connection is available\n");
    }
}
