package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.EveryRuleTest.row;
import static io.matriarch.engine.decide.rules.Situations.empty;
import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.decide.rules.Situations.stopped;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.loop.Decision;
import io.matriarch.engine.decide.state.Arrivals;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.ScheduledRestart;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Upstream;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What operators wish by tags, settings and planned restarts. */
class WishesTest {
    private static final Duration FRESH = Duration.ofSeconds(1);
    private static final String STARTED = "2026-11-23 02:24:37+00:00";

    static Stream<Arguments> tags() {
        return Stream.of(
                row(
                        837,
                        "nostream: it streams and should not",
                        member().ledBy("b").tagged("nostream", true),
                        Effect.Start.class),
                row(
                        839,
                        "nostream: it lives from the archive",
                        member().archiving().ledBy("b").tagged("nostream", true),
                        Void.class),
                row(
                        839,
                        "nostream: a word that means off",
                        member().ledBy("b").tagged("nostream", "off"),
                        Void.class),
                row(
                        833,
                        "nostream: the leader is on another timeline, and the archive may not help",
                        member().archiving()
                                .ledBy("b")
                                .publishing("b", Role.PRIMARY, 2)
                                .tagged("nostream", true),
                        Effect.Start.class),
                row(
                        615,
                        "nostream: a former primary is compared all the same",
                        member().local(stopped(Role.DEMOTED, false, "shut down"))
                                .ledBy("b")
                                .publishing("b", Role.PRIMARY, 2)
                                .tagged("nostream", true),
                        Effect.Start.class),
                row(
                        837,
                        "replicatefrom: another member than the leader",
                        member().ledBy("b").tagged("replicatefrom", "c").streaming("c", 1000),
                        Effect.Start.class),
                row(
                        839,
                        "replicatefrom: a member that is not there",
                        member().ledBy("b").tagged("replicatefrom", "d"),
                        Void.class));
    }

    @Test
    void nostreamEndsTheStream() {
        Decision decision = member().ledBy("b").tagged("nostream", true).decide();
        assertThat(decision.effects())
                .containsExactly(new Effect.Start(new PostgresAction.Follow(Optional.empty())));
    }

    @Test
    void clonefromNamesTheSourceOfACopy() {
        Decision decision =
                member().local(empty())
                        .ledBy("b")
                        .publishing("c", Map.of("clonefrom", true))
                        .decide();
        PostgresAction.Clone copy =
                (PostgresAction.Clone) ((Effect.Start) decision.effects().get(0)).action();
        assertThat(copy.source().name()).isEqualTo("c");
        assertThat(copy.follow()).isEqualTo(new Upstream("b", "postgres://b:5432/postgres"));
    }

    /** Planned for that long ago. */
    private static Situations due(Duration ago, String started, Map<String, Object> conditions) {
        ScheduledRestart planned =
                new ScheduledRestart(
                        Situations.WALL.minus(ago).atOffset(ZoneOffset.UTC), conditions, started);
        return member().ledBy("b").ordered(Restarts.order(planned));
    }

    static Stream<Arguments> restarts() {
        Map<String, Object> met =
                Map.of("role", "replica", "postgres_version", "15.19", "timeout", 77);
        return Stream.of(
                row(501, "due", due(FRESH, STARTED, met), Effect.Start.class),
                row(
                        331,
                        "PostgreSQL was restarted since",
                        due(FRESH, "2026-11-23 01:00:00+00:00", met),
                        Effect.Respond.class),
                row(
                        333,
                        "more than a loop and a half late",
                        due(Duration.ofSeconds(16), STARTED, met),
                        Effect.Respond.class),
                row(
                        335,
                        "only of a primary",
                        due(FRESH, STARTED, Map.of("role", "primary")),
                        Effect.Respond.class),
                row(
                        335,
                        "only of an older server",
                        due(FRESH, STARTED, Map.of("postgres_version", "15.18")),
                        Effect.Respond.class),
                row(
                        335,
                        "only with a pending restart; the value does not count",
                        due(FRESH, STARTED, Map.of("restart_pending", false)),
                        Effect.Respond.class),
                row(
                        335,
                        "also while the store is silent",
                        due(FRESH, STARTED, Map.of("role", "primary")).storeDown(),
                        Effect.Respond.class));
    }

    @Test
    void aPlannedRestartHasItsTimeout() {
        Decision decision = due(FRESH, STARTED, Map.of("timeout", 77)).decide();
        assertThat(decision.effects())
                .containsExactly(
                        new Effect.Start(new PostgresAction.Restart(Duration.ofSeconds(77))));
    }

    /** The last leader has lost its lease a second ago, and its WAL was last seen to grow then. */
    private static Situations received(long before, Duration lastMoved, Duration leaderless) {
        Arrivals arrivals =
                new Arrivals(
                        OptionalLong.of(Situations.NOW - leaderless.toNanos()),
                        new Lsn(before),
                        OptionalLong.of(Situations.NOW - lastMoved.toNanos()));
        return member().standby(1000)
                .configured("primary_race_backoff", 20)
                .remembering(Memory.START.withElection(it -> it.withArrivals(arrivals)));
    }

    static Stream<Arguments> races() {
        Duration loop = Duration.ofSeconds(10);
        Situations old = member().standby(1000).clusterTimeline(3).silentPeer("b").silentPeer("c");
        return Stream.of(
                row(704, "WAL still arrives", received(900, loop, FRESH), Void.class),
                row(704, "and did lately", received(1000, FRESH, FRESH), Void.class),
                row(713, "not for a loop", received(1000, loop, FRESH), Effect.Probe.class),
                row(
                        713,
                        "it was waited for long enough",
                        received(900, FRESH, Duration.ofSeconds(20)),
                        Effect.Probe.class),
                row(
                        713,
                        "the stream has ended, as after a shutdown",
                        received(900, FRESH, FRESH).disconnected(),
                        Effect.Probe.class),
                row(
                        713,
                        "an operator has named this one",
                        received(900, FRESH, FRESH)
                                .requested(Optional.empty(), Optional.of("a"))
                                .silentPeer("b")
                                .silentPeer("c"),
                        Effect.Acquire.class),
                row(713, "an older timeline may lead", old, Effect.Acquire.class),
                row(
                        713,
                        "but not with check_timeline",
                        member().standby(1000)
                                .clusterTimeline(3)
                                .silentPeer("b")
                                .silentPeer("c")
                                .configured("check_timeline", true),
                        Void.class),
                row(
                        713,
                        "nor one that is not known",
                        member().local(Situations.running(true, 0, 1000))
                                .configured("check_timeline", true)
                                .silentPeer("b")
                                .silentPeer("c"),
                        Void.class),
                row(
                        805,
                        "no switchover to one on an older timeline either",
                        member().primaryOnTimeline(3)
                                .ledBy("a")
                                .leaseProvenBefore(FRESH)
                                .clusterTimeline(3)
                                .configured("check_timeline", true)
                                .requested(Optional.of("a"), Optional.of("b"))
                                .peer("b", false, 1000, Map.of()),
                        Effect.ClearFailover.class),
                row(
                        713,
                        "a slow member may have more: it is waited for, and not asked again",
                        member().standby(1000).slowPeer("b").peer("c", false, 900, Map.of()),
                        Void.class),
                row(
                        713,
                        "whoever is ahead is known before the slow one answers",
                        member().standby(1000).slowPeer("b").peer("c", false, 1001, Map.of()),
                        Void.class),
                row(
                        713,
                        "a silent member is not waited for",
                        member().standby(1000).silentPeer("b").peer("c", false, 900, Map.of()),
                        Effect.Acquire.class));
    }

    @ParameterizedTest(name = "rule {0}: {1}")
    @MethodSource({"tags", "restarts", "races"})
    void leadsToItsRule(int rule, String why, Situations situation, Class<?> effect) {
        EveryRuleTest.assertLeads(rule, situation, effect);
    }
}
