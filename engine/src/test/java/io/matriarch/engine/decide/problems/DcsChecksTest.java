package io.matriarch.engine.decide.problems;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Problem;
import io.matriarch.engine.port.DcsDiagnosis;
import io.matriarch.engine.port.DcsServers;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.StoreReport.Server;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A DCS that is slow needs another remedy than one that is down. */
class DcsChecksTest {
    private static final Duration A_WHILE = Duration.ofSeconds(20);
    private static final Optional<String> QUOTA = Optional.of("a CPU quota throttles the daemon");

    /** The servers are v0, v1 and so on, and these are their errors. */
    private static DcsDiagnosis servers(boolean embedded, String... errors) {
        List<Server> servers =
                IntStream.range(0, errors.length)
                        .mapToObj(
                                i ->
                                        new Server(
                                                "v" + i,
                                                Optional.empty(),
                                                Optional.ofNullable(errors[i])))
                        .toList();
        return DcsServers.diagnose(new StoreReport(servers, List.of()), embedded);
    }

    private static Problem failure(String error, DcsDiagnosis diagnosis) {
        return Incident.onPrimary()
                .where(s -> s.storeSilentFor(A_WHILE).configured("short_ttl", 10))
                .dcs(error, null, diagnosis)
                .after(A_WHILE)
                .get(0);
    }

    @ParameterizedTest
    @CsvSource({
        ",, request timed out, dcs_unreachable",
        "no quorum, no quorum, request timed out, dcs_no_quorum",
        "request timed out, request timed out, request timed out, dcs_unreachable"
    })
    void anOverloadedGroupNamesTheVoterTheCpuAndTheLease(
            String first, String second, String third, String code) {
        Problem problem =
                failure("timed out", servers(true, first, second, third).withCpuShortage(QUOTA));

        assertThat(problem.code()).isEqualTo(code);
        assertThat(problem.evidence()).contains("v2: request timed out", "a CPU quota");
        assertThat(problem.remedy())
                .contains("give a more CPU time", "short_ttl (10 s)")
                .doesNotContain("start", "recover");
    }

    @Test
    void votersThatAllRunNeedNoStartAndNoRecovery() {
        assertThat(failure("timed out", servers(true, "no quorum", "no quorum")).remedy())
                .contains("the network of the Raft voters")
                .doesNotContain("start", "recover");
    }

    @Test
    void timeoutsAloneGetBothRemedies() {
        assertThat(failure("timed out", servers(true, "no quorum", "request timed out")).remedy())
                .contains("until a majority is running", "short_ttl");
    }

    @Test
    void aBusyCpuIsNotBlamedForVotersThatAreDown() {
        Problem problem =
                failure("refused", servers(true, "refused", "refused").withCpuShortage(QUOTA));

        assertThat(problem.evidence()).doesNotContain("CPU");
        assertThat(problem.remedy())
                .startsWith("start the daemons of the Raft voters")
                .doesNotContain("CPU");
    }

    @Test
    void anExternalDcsWithAQuorumIsSlowOnlyIfRequestsTimeOut() {
        DcsDiagnosis healthy = servers(false, null, null, null);
        assertThat(failure("no answer in time", healthy).summary()).contains("too slowly");
        assertThat(failure("permission denied", healthy).remedy()).contains("credentials");
    }

    @Test
    void withoutASpareVoterNoDaemonMayStop() {
        assertThat(
                        Incident.onPrimary()
                                .dcs(null, null, servers(true, null, null, "refused"))
                                .after(A_WHILE))
                .singleElement()
                .extracting(Problem::summary)
                .asString()
                .contains("stopping or restarting the daemon of any running voter stops writes");
    }

    @Test
    void theLeaderReportsTheDiskOfAWitness() {
        String full = "witness w:1 has a nearly full disk: 5 MB free";
        StoreReport report = new StoreReport(List.of(), List.of(full + "; enlarge it"));
        List<Problem> ofLeader =
                Incident.onPrimary()
                        .dcs(null, null, DcsServers.diagnose(report, true))
                        .after(A_WHILE);

        assertThat(Incident.onReplica().reportedBy("b", ofLeader.get(0)).after(A_WHILE))
                .singleElement()
                .returns("disk_nearly_full", Problem::code)
                .returns(full, Problem::evidence);
    }
}
