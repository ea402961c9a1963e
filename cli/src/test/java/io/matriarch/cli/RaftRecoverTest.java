package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.memory.MemoryGate;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How {@code raft recover} reports the leader election that follows it. */
class RaftRecoverTest {
    /** The polls within 90 s. One more nap would abort the command. */
    private static final int POLLS = 180;

    private CtlRun ctl;

    @BeforeEach
    void leaveOneStandby() throws IOException {
        ctl = new CtlRun().calledAs("matriarchctl");
        ctl.key("config", "{\"ttl\":30,\"loop_wait\":10,\"retry_timeout\":10}")
                .member("pg2", 15432, "\"state\":\"running\",\"role\":\"replica\"");
        ctl.naps.addAll(Collections.nCopies(POLLS, () -> {}));
        ctl.raftResponses.put("check-recover", Map.of("members", List.of("pg2:2222")));
        ctl.raftResponses.put(
                "status",
                Map.ofEntries(
                        Map.entry("group", "g"),
                        Map.entry("recovered_at", ""),
                        Map.entry("voters_known", true),
                        Map.entry("quorum", true),
                        Map.entry("members", List.of())));
    }

    @AfterEach
    void close() {
        ctl.close();
    }

    private CtlRun.Result recover() {
        CtlRun.Result result = ctl.run("", "raft", "recover", "demo", "--force");
        assertThat(result.code()).as(result.err()).isZero();
        assertThat(result.out()).contains("Created a new Raft group", "Quorum: yes");
        return result;
    }

    private void explain(String fields) {
        ctl.answers("GET /explain", 200, "{\"told_by\": \"pg2\", " + fields + "}");
    }

    @Test
    void namesTheLeaderAsSoonAsThereIsOne() {
        ctl.dcs(MemoryGate.State.MINORITY);
        ctl.naps.set(1, () -> ctl.dcs(MemoryGate.State.OPEN));
        ctl.naps.set(3, () -> ctl.key("leader", "pg2"));
        assertThat(recover().out()).endsWith("pg2 is the leader.\n");
        assertThat(ctl.naps).hasSize(POLLS - 4);
    }

    @Test
    void namesTheManualFailoverAndItsDataLoss() {
        explain(
                """
                "members": [{"name": "pg2", "eligible": false,
                  "reasons": ["only pg1 can rule out a later leader"],
                  "remedies": ["matriarchctl failover demo --candidate pg2"]}]
                """);
        assertThat(recover().out())
                .endsWith(
                        """
                        The cluster has no leader.
                        pg2 would not take over:
                            only pg1 can rule out a later leader
                                -> matriarchctl failover demo --candidate pg2
                        A manual failover loses the commits that the new primary has not received, which can include acknowledged commits.
                        To see what it would lose, run matriarchctl failover with --dry-run first.
                        """);
        assertThat(ctl.naps).as("the naps left after 50 s").hasSizeGreaterThanOrEqualTo(80);
    }

    @Test
    void suggestsNoFailoverWhileAMemberCanStillWin() {
        explain("\"members\": [{\"name\": \"pg2\", \"eligible\": true, \"first\": true}]");
        assertThat(recover().out()).contains("pg2 would take over").doesNotContain("failover");
    }

    @Test
    void namesALeaderThatWasElectedAfterTheLastPoll() {
        explain("\"leader\": {\"name\": \"pg2\"}");
        assertThat(recover().out()).endsWith("pg2 is the leader.\n");
    }

    @Test
    void anUnknownResultDoesNotFailTheRecovery() {
        ctl.dcs(MemoryGate.State.MINORITY);
        assertThat(recover().err()).contains("The DCS is unavailable", "may have no primary");
    }

    @Test
    void membersThatDoNotRespondDoNotFailTheRecovery() {
        ctl.stopApi();
        assertThat(recover().err()).contains("No member answered", "may have no primary");
    }

    @Test
    void aRefusedRecoveryWaitsForNoElection() {
        ctl.raftResponses.put("check-recover", Map.of("refused", "a majority responds"));
        CtlRun.Result result = ctl.run("", "raft", "recover", "demo", "--force");
        assertThat(result.code()).isEqualTo(3);
        assertThat(result.out()).isEmpty();
    }
}
