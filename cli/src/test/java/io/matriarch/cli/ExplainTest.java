package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.model.MaintenanceRun;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What people read of a member's explanation, and dry runs. */
class ExplainTest {
    private static final String MEMBERS =
            "\"members\": [{\"name\": \"pg2\", \"eligible\": true, \"first\": true,"
                    + " \"missing_bytes\": 0, \"timeline\": 1, \"reasons\": [], \"remedies\": [],"
                    + " \"kinds\": []}, {\"name\": \"pg3\", \"eligible\": false, \"first\": false,"
                    + " \"missing_bytes\": 9, \"timeline\": 1, \"reasons\": [\"pg3 is tagged\"],"
                    + " \"remedies\": [\"untag it\"], \"kinds\": [\"nofailover\"], \"warning\":"
                    + " \"it is old\"}]}";

    static final String TOLD =
            "{\"scope\": \"demo\", \"told_by\": \"pg1\", \"store_answers\": true, \"seconds_old\":"
                    + " 0.3, \"pause\": false, \"leader\": {\"name\": \"pg1\", \"since\":"
                    + " \"2026-11-23T02:26:52+00:00\", \"rule\": 713, \"because\": \"the lease is"
                    + " free\"}, \"if_leader_is_lost\": {\"successors\": [\"pg2\"],"
                    + " \"bytes_at_risk\": 0, \"within_seconds\": 30.0, \"sentence\": \"pg2 would"
                    + " follow\"}, \"if_store_is_silent\": \"pg1 would stop\", "
                    + MEMBERS;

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
    void tellsPeople() {
        ctl.answers("GET /explain", 200, TOLD);
        CtlRun.Result result = ctl.run("", "explain");
        assertThat(result.out())
                .isEqualTo(
                        """
                        pg1 has been the leader since 2026-11-23 02:26:52+00:00: the lease is free [rule 713]

                        pg2 would follow.
                        pg1 would stop.

                        pg2 would take over; it is missing 0 bytes of WAL
                        pg3 would not take over:
                            pg3 is tagged
                                -> untag it
                            warning: it is old
                        """);
        assertThat(result.code()).isZero();
        assertThat(ctl.run("", "explain", "demo").out()).isEqualTo(result.out());
        assertThat(ctl.run("", "explain", "pg3").out())
                .contains("pg3 would not take over:")
                .doesNotContain("pg2 would take over");
        assertThat(ctl.run("", "explain", "demo", "pg3").out())
                .isEqualTo(ctl.run("", "explain", "pg3").out());
        assertThat(ctl.run("", "explain", "--format", "json").out()).isEqualTo(TOLD + "\n");
        assertThat(ctl.run("", "explain", "-f", "tsv").out())
                .endsWith("\npg3\tfalse\tfalse\t9\t1\tnofailover\tpg3 is tagged\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    "restorable_from": "A", "windows": [W1]                     | You can restore to any time from A to LSN 0/1 (archived at B). The
                    "restorable_from": "C", "windows": [W1, W2]                 | only from A to LSN 0/1 (archived at B), and from C to LSN 0/2 (archived at D). The
                    "restorable_from": "A", "windows": [W1], "archive_gap": "G" | only from A to LSN 0/1 (archived at B). Later commits cannot be restored: G.
                    "windows": [], "archive_gap": "G"                           | Nothing can be restored
                    "restorable_from": "A"                                      | You can restore from A on, if the WAL archive is complete
                    "archive_gap": "G"                                          | It is not known what can be restored: G.
                    """)
    void promisesOnlyTheKnownRecoveryWindows(String fields, String expected) {
        String window = "{\"from\": \"%s\", \"to_lsn\": \"%s\", \"archived_at\": \"%s\"}";
        String backups =
                fields.replace("W1", window.formatted("A", "0/1", "B"))
                        .replace("W2", window.formatted("C", "0/2", "D"));
        ctl.answers(
                "GET /explain",
                200,
                "{\"backups\": {\"state\": \"restorable\", %s}, %s"
                        .formatted(backups, TOLD.substring(1)));
        assertThat(ctl.run("", "explain").out().replaceAll("\\s+", " ")).contains(expected);
    }

    @Test
    void longLinesAreBrokenBetweenClauses() {
        String clause = "word ".repeat(20) + "end,";
        String command = "psql -c \"select 1, 2; select 3, 4\"";
        ctl.answers(
                "GET /explain",
                200,
                TOLD.replace("untag it", clause + " or run: " + command.replace("\"", "\\\"")));
        assertThat(ctl.run("", "explain").out())
                .contains("-> " + clause + "\n          or run: " + command + "\n");
    }

    @Test
    void aStoppedRollingRestartIsShown() {
        MaintenanceRun run =
                new MaintenanceRun(
                        "rolling restart",
                        "Run it again.",
                        List.of(new MaintenanceRun.Step("1", "restart pg2", false)),
                        Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of("pg2 did not start"));
        ctl.key("config", Json.compact(MaintenanceRunCodec.write(Map.of(), Optional.of(run))));
        ctl.answers("GET /explain", 200, TOLD);
        assertThat(ctl.run("", "explain").out())
                .contains(
                        "The rolling restart has stopped at step 1 of 1 (restart pg2): pg2 did not start\nRun it again.\n");
    }

    @Test
    void saysHowOldTheMemoryOfAMemberIs() {
        ctl.answers(
                "GET /explain",
                200,
                TOLD.replace("\"store_answers\": true", "\"store_answers\": false")
                        .replace("0.3", "12.3"));
        assertThat(ctl.run("", "explain").out())
                .startsWith(
                        "The DCS is unreachable. This is the state that pg1 saw 12 s"
                                + " ago.\npg1 has been the leader");
    }

    @Test
    void aMemberThatIsNotThereIsNamed() {
        CtlRun.Result result = ctl.run("", "explain", "pg9");
        assertThat(result.err())
                .isEqualTo(
                        "Error: Member pg9 does not exist in cluster demo; its members"
                                + " are pg1, pg2,"
                                + " pg3\n");
        assertThat(result.code()).isEqualTo(1);
    }

    @Test
    void otherDaemonsDoNotKnowTheQuestion() {
        ctl.answers("GET /explain", 503, "{\"state\": \"running\"}");
        CtlRun.Result result = ctl.run("", "explain");
        assertThat(result.err())
                .startsWith("pg1: its daemon does not support this request\n")
                .contains("Error: No member answered the request");
        assertThat(result.code()).isEqualTo(1);
    }

    @Test
    void showsWhatBecameOfAllMembersInOrder() {
        String change =
                "{\"changes\": [{\"at\": \"2026-11-23T02:26:52.500000+00:00\", \"member\": \"pg2\","
                        + " \"from\": \"replica\", \"to\": \"primary\", \"rule\": 713, \"steps\":"
                        + " [{\"at\": \"2026-11-23T02:26:52+00:00\", \"what\": \"promoted self"
                        + " [rule 713]\"}], \"epoch\": 7, \"lease_proven\":"
                        + " \"2026-11-23T02:26:52+00:00\", \"timeline\": 2, \"position\":"
                        + " \"0/405F838\", \"leader_before\": \"pg1\", \"outage_at_least\": 0.3,"
                        + " \"outage_at_most\": 1.2, \"lost_bytes\": 0}]}";
        ctl.answers("GET /explain?history=true", 200, change);
        assertThat(ctl.run("", "explain", "demo", "pg2", "--history").out())
                .isEqualTo(
                        """
                        2026-11-23 02:26:52.500  pg2: replica -> primary, timeline 2 at 0/405F838
                            2026-11-23 02:26:52.000  promoted self [rule 713]
                            the leader lease was last renewed at 2026-11-23 02:26:52.000
                            writes were unavailable for about 0.8 s; the previous leader was pg1
                            data loss known to this member: 0 bytes of WAL
                        """);

        ctl.answers("GET /explain?history=true", 200, change.replace("1.2", "12.345"));
        assertThat(ctl.run("", "explain", "demo", "pg2", "--history").out())
                .contains("writes were unavailable for 0.3 to 12.3 s");
    }

    @Test
    void theHistoryKeepsTheFieldsOfALaterRelease() {
        String earlier = "{\"at\": \"2026-11-23T04:00:00+02:00\", \"to\": \"replica\"}";
        String later = "{\"at\": \"2026-11-23T03:00:00+00:00\", \"to\": \"primary\", \"new\": [1]}";
        ctl.answers(
                "GET /explain?history=true",
                200,
                "{\"changes\": [" + later + ", " + earlier + "]}");

        assertThat(ctl.run("", "explain", "--history", "--format", "json").out())
                .isEqualTo(
                        "{\"changes\": [%s]}\n"
                                .formatted(
                                        String.join(
                                                ", ", earlier, earlier, earlier, later, later,
                                                later)));
    }

    /** An older daemon or one of the peer would take the usual path for the real request. */
    @Test
    void aDryRunIsNeverSentWhereItCouldBeTakenForTheRealThing() {
        ctl.calledAs("matriarchctl");
        ctl.answers(
                "POST /explain",
                200,
                "{\"possible\": true, \"what\": \"pg1 would stop\", \"loss\": \"nothing\", "
                        + MEMBERS);
        CtlRun.Result result = ctl.run("", "switchover", "--candidate", "pg2", "--dry-run");
        assertThat(result.out())
                .startsWith("Switchover is possible: pg1 would stop\nPossible data loss: nothing\n")
                .endsWith("This was a dry run: nothing was changed.\n");
        assertThat(result.code()).isZero();

        ctl.answers(
                "POST /explain?failover=true",
                412,
                "{\"possible\": false, \"what\": \"pg3 is tagged\", \"loss\": \"nothing\", "
                        + MEMBERS);
        CtlRun.Result refused = ctl.run("", "failover", "--candidate", "pg3", "--dry-run");
        assertThat(refused.out()).startsWith("Failover is not possible: pg3 is tagged\n");
        assertThat(refused.code()).isEqualTo(3);
        assertThat(ctl.requests)
                .containsExactly(
                        "POST /explain {\"candidate\": \"pg2\", \"leader\": \"pg1\"}",
                        "POST /explain?failover=true {\"candidate\": \"pg3\"}");
        assertThat(ctl.stored("failover")).isEmpty();
    }
}
