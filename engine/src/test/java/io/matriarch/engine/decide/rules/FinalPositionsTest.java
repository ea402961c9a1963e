package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Situations.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.election.Ballot;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.FinalPosition;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Reason;
import io.matriarch.engine.model.Records;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.WalPosition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How long the next leader keeps the final position of a handover, and whom it binds. */
class FinalPositionsTest {
    private static final FinalPosition OF_B = release("b", "id-b", 900);

    private static FinalPosition release(String leader, String id, long end) {
        return new FinalPosition(
                1,
                leader,
                Optional.of(id),
                Optional.of("a"),
                WalPosition.withoutHistory(1, new Lsn(end)));
    }

    private static Situation with(FinalPosition release, Situations situation) {
        Situation s = situation.now();
        return s.withView(s.cluster().withStatus(s.cluster().status().withFinalPosition(release)));
    }

    /** A primary at position 1000, with the names and flush positions of its standbys. */
    private static Situations primary(Object... streaming) {
        return member().primary()
                .ledBy("a")
                .leaseProvenBefore(Duration.ZERO)
                .awaiting(StandbyNames.OFF, streaming);
    }

    private static Optional<FinalPosition> renewed(Situation s) {
        return LeaderStatus.next(s, List.of()).flatMap(ClusterStatus::finalPosition);
    }

    @Test
    void thePrimaryKeepsThePositionUntilASecondMemberHasFlushedIt() {
        assertThat(renewed(with(OF_B, primary()))).contains(OF_B.afterPromotion());
        assertThat(renewed(with(OF_B, primary("c", 899)))).contains(OF_B.afterPromotion());
        assertThat(renewed(with(OF_B, primary("c", 900)))).isEmpty();
    }

    @Test
    void aReceiverThatIsNoMemberDoesNotCount() {
        assertThat(renewed(with(OF_B, primary("barman", 1000)))).isPresent();
    }

    @Test
    void thePositionEndsIfThePrimaryLacksItOrIsTheFormerLeader() {
        assertThat(renewed(with(release("b", "id-b", 1100), primary()))).isEmpty();
        assertThat(renewed(with(release("a", "id-a", 900), primary()))).isEmpty();
    }

    @Test
    void aPositionThatAPrimaryHasKeptIsNoCrashHandover() {
        assertThat(CrashReleases.published(with(OF_B, member()))).isPresent();
        assertThat(CrashReleases.published(with(OF_B.afterPromotion(), member()))).isEmpty();
    }

    @Test
    void thePositionBindsOnlyWhileTheFormerLeaderRespondsWithItsData() {
        assertThat(binds(OF_B, member().reporting("b", 900))).isTrue();
        assertThat(binds(OF_B, member().reporting("b", 800))).isFalse();
        assertThat(binds(OF_B, member().silentPeer("b"))).isFalse();
        assertThat(binds(release("b", "earlier", 900), member().reporting("b", 900))).isFalse();
    }

    @Test
    void thePositionDoesNotKeepACandidateFromASwitchover() {
        ElectionReport starting = Records.with(Crashes.report("b", 900), "wal", Optional.empty());
        Situation s =
                with(OF_B.afterPromotion(), primary().reporting("b", starting).reporting("c", 800));

        assertThat(new Candidates(s).whyNot(s.member("c")).map(Reason::sentence).orElseThrow())
                .contains("the former leader b has WAL up to");
        assertThat(Candidates.forHandover(s).whyNot(s.member("c"))).isEmpty();
    }

    private static boolean binds(FinalPosition release, Situations situation) {
        return FinalPositions.forBallot(with(release, situation))
                .filter(Ballot.Handover::leaderResponds)
                .isPresent();
    }
}
