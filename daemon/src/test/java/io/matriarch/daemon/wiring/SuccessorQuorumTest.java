package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.api.SnapshotDocument;
import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.StoreReport.Server;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuccessorQuorumTest {
    @ParameterizedTest
    @CsvSource({"3,3,false", "3,2,true", "3,1,false", "2,2,true", "4,3,true", "5,4,false"})
    void aVoterIsNeededIfItCompletesTheMajority(int voters, int responding, boolean needed) {
        var servers =
                IntStream.range(0, voters)
                        .mapToObj(
                                i ->
                                        i < responding
                                                ? Server.answering("v" + i, Optional.empty())
                                                : Server.silent("v" + i, "connection refused"))
                        .toList();
        assertThat(SuccessorQuorum.needsEveryVoter(new StoreReport(servers, List.of())))
                .isEqualTo(needed);
    }

    @ParameterizedTest
    @CsvSource({
        "'', replica, running, true",
        "'', replica, stopped, false",
        "me, replica, running, false",
        "other, replica, running, true",
        "other, primary, running, false",
        "other, standby_leader, running, false"
    })
    void aTakeoverLastsFromTheReleaseToThePromotion(
            String leader, String role, String state, boolean pending) {
        Map<String, Object> keys = new HashMap<>();
        keys.put("members/me", "{\"role\": \"primary\", \"state\": \"running\"}");
        keys.put("members/other", "{\"role\": \"%s\", \"state\": \"%s\"}".formatted(role, state));
        if (!leader.isEmpty()) {
            keys.put("leader", leader);
        }
        var view = ClusterCodec.view(SnapshotDocument.snapshot(keys));
        assertThat(SuccessorQuorum.isTakeoverPending(view, "me")).isEqualTo(pending);
    }
}
