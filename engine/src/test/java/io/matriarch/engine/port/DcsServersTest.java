package io.matriarch.engine.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.DcsDiagnosis.State;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.StoreReport.Server;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DcsServersTest {
    private static final Server HEALTHY = Server.answering("a:1", Optional.empty());
    private static final Server DOWN = Server.silent("b:1", "connection\n refused");
    private static final Server LEADERLESS = Server.silent("c:1", "the server has no quorum");

    private static DcsDiagnosis diagnose(Server... servers) {
        return DcsServers.diagnose(new StoreReport(List.of(servers), List.of()), false);
    }

    @Test
    void aBackendWithoutAReportGivesNoDiagnosis() {
        assertThat(diagnose()).isEqualTo(DcsDiagnosis.UNKNOWN);
    }

    @Test
    void theDcsIsUnreachableIfNoServerResponds() {
        assertThat(diagnose(DOWN))
                .isEqualTo(new DcsDiagnosis(State.UNREACHABLE, "b:1: connection refused", false));
    }

    @Test
    void theQuorumIsLostIfEveryRespondingServerLacksIt() {
        assertThat(diagnose(LEADERLESS).state()).isEqualTo(State.NO_QUORUM);
        assertThat(diagnose(DOWN, LEADERLESS))
                .isEqualTo(
                        new DcsDiagnosis(
                                State.NO_QUORUM,
                                "b:1: connection refused; c:1: the server has no quorum",
                                false));
    }

    /** The client may know only three of five servers. */
    @Test
    void oneHealthyServerShowsThatThereIsAQuorum() {
        assertThat(diagnose(HEALTHY, DOWN, LEADERLESS).state()).isEqualTo(State.QUORUM);
    }
}
