package io.matriarch.engine.decide.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.election.FormerLeader.Evidence;
import io.matriarch.engine.model.ServerState;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormerLeaderTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            # daemon may write | server | recently renewed | session alive | evidence
            true  | UNKNOWN | false | false | STILL_WRITING
            true  | STANDBY | false | false | STILL_WRITING
                  | PRIMARY | false | false | STILL_WRITING
            false | UNKNOWN | true  | true  |
                  | STANDBY | true  | true  | SESSION_ALIVE
                  | UNKNOWN | true  | true  | SESSION_ALIVE
                  | UNKNOWN | true  | false | RECENTLY_RENEWED
                  | DOWN    | true  | false | RECENTLY_RENEWED
                  | UNKNOWN | false | false |
                  | DOWN    | false | false |
            """)
    void theElectionWaitsOnlyWithEvidence(
            Boolean daemon,
            ServerState server,
            boolean renewed,
            boolean session,
            Evidence expected) {
        FormerLeader leader =
                new FormerLeader("b", Optional.ofNullable(daemon), server, renewed, session);

        assertThat(leader.evidence()).isEqualTo(Optional.ofNullable(expected));
    }
}
