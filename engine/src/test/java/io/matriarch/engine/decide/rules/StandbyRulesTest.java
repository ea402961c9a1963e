package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.decide.rules.Situations.running;
import static io.matriarch.engine.decide.rules.Situations.stopped;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.loop.ActionResults;
import io.matriarch.engine.decide.loop.Decision;
import io.matriarch.engine.decide.state.ActionMemory.FailedPromotion;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.RewindMemory;
import io.matriarch.engine.decide.state.RewindMemory.Divergence;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SlotStatus;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.SynchronousStandbys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How a member comes to follow the leader, and what it does while it cannot. */
class StandbyRulesTest {
    private static final Memory DIVERGED =
            Memory.START.withRewind(new RewindMemory(Divergence.YES, "b@2", Situations.NOW));

    private static Situations crashed() {
        return member().local(stopped(Role.DEMOTED, false, "in production"))
                .ledBy("b")
                .publishing("b", Role.PRIMARY, 2);
    }

    /** Recovery as a primary would write what the leader has not. */
    @Test
    void aCrashedPrimaryIsComparedBeforeAnythingIsWritten() {
        assertThat(action(crashed())).isInstanceOf(PostgresAction.CheckDivergence.class);
        assertThat(action(crashed().withoutRewind()))
                .isInstanceOf(PostgresAction.CheckDivergence.class);
    }

    @Test
    void aCrashedPrimaryWithoutRowsOfItsOwnStartsAsAStandby() {
        Memory no = Memory.START.withRewind(new RewindMemory(Divergence.NO, "b@2", Situations.NOW));

        assertThat(action(crashed().remembering(no)))
                .isInstanceOf(PostgresAction.StartStandby.class);
        assertThat(action(crashed().withoutRewind().remembering(no)))
                .isInstanceOf(PostgresAction.StartStandby.class);
    }

    @Test
    void aDivergedOneIsRecoveredAndRewoundOrCopiedOrLeftAlone() {
        assertThat(action(crashed().remembering(DIVERGED)))
                .isInstanceOf(PostgresAction.CrashRecovery.class);
        assertThat(
                        action(
                                crashed()
                                        .remembering(
                                                DIVERGED.withActions(
                                                        it -> it.withCrashRecoveryTried(true)))))
                .isInstanceOf(PostgresAction.Rewind.class);
        assertThat(action(crashed().withoutRewind().mayWipe().remembering(DIVERGED)))
                .isInstanceOf(PostgresAction.Reinitialize.class);

        Decision left = crashed().withoutRewind().remembering(DIVERGED).decide();
        assertThat(left.effects()).isEmpty();
        assertThat(left.message()).contains("stays stopped", "matriarchctl reinit demo a");
    }

    @Test
    void aDivergedStandbyThatRunsSaysTheWayOut() {
        Decision decision =
                member().local(lost())
                        .withoutRewind()
                        .ledBy("b")
                        .publishing("b", Role.PRIMARY, 2)
                        .remembering(DIVERGED)
                        .decide();

        assertThat(decision.effects()).isEmpty();
        assertThat(decision.message()).contains("matriarchctl reinit demo a");
    }

    /** It was stopped to be rewound, and only then pg_control said that this cannot be. */
    @Test
    void aStandbyThatCannotBeRewoundIsNotStartedAgainAndAgain() {
        Situations s =
                member().local(stopped(Role.REPLICA, true, "shut down in recovery"))
                        .withoutRewind()
                        .ledBy("b")
                        .publishing("b", Role.PRIMARY, 2)
                        .remembering(DIVERGED);

        assertThat(s.decide().effects()).isEmpty();
    }

    @Test
    void aPromotionThatEndedTheServerGivesTheLeaseAwayAtOnce() {
        Decision decision =
                member().local(stopped(Role.DEMOTED, true, "in archive recovery"))
                        .ledBy("a")
                        .leaseProvenBefore(Duration.ofSeconds(2))
                        .remembering(
                                Memory.START.withActions(
                                        it ->
                                                it.withFailedPromotion(
                                                        Optional.of(
                                                                new FailedPromotion(
                                                                        Situations.NOW - 1,
                                                                        false)))))
                        .decide();

        assertThat(decision.effects()).containsExactly(new Effect.Release(Optional.empty()));
    }

    @Test
    void anUpstreamThatCannotBeSetIsTriedMoreAndMoreRarely() {
        Situations s = member().standby(1000).ledBy("c").publishing("c", Role.PRIMARY, 1);
        PostgresAction follow = action(s);
        assertThat(follow).isInstanceOf(PostgresAction.Follow.class);

        List<Long> pauses = pauses(s, follow, new ActionResult.Failed("no space left"), 12);

        assertThat(pauses).startsWith(1L, 1L, 1L, 2L, 4L, 8L).endsWith(60L);
        Decision waiting = s.decide();
        assertThat(waiting.effects()).isEmpty();
        assertThat(waiting.message()).contains("will be retried", "no space left");
    }

    @Test
    void whoWaitsForTheLeaderLooksEveryTenSecondsAtLeast() {
        Situations s = crashed();

        assertThat(pauses(s, action(s), new ActionResult.NotYet("b is still in recovery"), 12))
                .startsWith(1L, 1L, 1L, 2L)
                .endsWith(10L);
        assertThat(s.decide().message()).contains("b is still in recovery");
        Memory after =
                ActionResults.remember(
                        s.now(), action(crashed()), new ActionResult.Divergence(false));
        assertThat(after.actions().failing()).isEmpty();
    }

    /** It runs as a standby of the leader and receives nothing. */
    private static LocalState lost() {
        LocalState s = running(true, 1, 1000);
        PostgresStatus status = s.status().orElseThrow();
        PostgresStatus silent =
                new PostgresStatus(
                        true,
                        1,
                        status.position(),
                        false,
                        Optional.empty(),
                        status.received(),
                        status.replayed(),
                        false,
                        Optional.empty(),
                        false,
                        status.latestEnd(),
                        false,
                        List.of(),
                        SynchronousStandbys.NONE,
                        Map.of(),
                        status.postmasterStartTime(),
                        status.serverVersion(),
                        Optional.empty(),
                        SlotStatus.NONE);
        return new LocalState(
                s.dataDirectory(),
                s.problem(),
                s.systemId(),
                true,
                s.state(),
                s.role(),
                Optional.of(silent),
                s.control(),
                s.upstream(),
                true,
                s.pendingRestart(),
                s.stateSince(),
                Optional.empty());
    }

    private static List<Long> pauses(
            Situations s, PostgresAction action, ActionResult result, int times) {
        List<Long> pauses = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            Memory after = ActionResults.remember(s.now(), action, result);
            s.remembering(after);
            long nanos = after.actions().notBefore().orElseThrow() - Situations.NOW;
            pauses.add(Duration.ofNanos(nanos).toSeconds());
        }
        return pauses;
    }

    private static PostgresAction action(Situations s) {
        return s.decide().effects().stream()
                .filter(Effect.Start.class::isInstance)
                .map(effect -> ((Effect.Start) effect).action())
                .findFirst()
                .orElseThrow();
    }
}
