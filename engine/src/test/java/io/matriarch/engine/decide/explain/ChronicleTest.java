package io.matriarch.engine.decide.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.loop.Decider;
import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.DiscardedCommits;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.RoleChange;
import io.matriarch.engine.model.RoleChange.Outage;
import io.matriarch.engine.model.RoleChange.Step;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** What is written down of a promotion and of the end of a primary. */
class ChronicleTest {
    private final Chronicle chronicle = new Chronicle();

    private Optional<RoleChange> see(Situations situations) {
        Situation s = situations.now();
        return chronicle.after(s, Decider.decide(s));
    }

    private static Situations leading() {
        return Situations.member().primary().ledBy("a").leaseProvenBefore(Duration.ofSeconds(2));
    }

    @Test
    void discardedCommitsAreEnteredOnceAndWaitForTableNames() {
        DiscardedCommits unnamed =
                new DiscardedCommits(
                        Situations.WALL,
                        1,
                        new Lsn(900),
                        100,
                        Optional.empty(),
                        Optional.empty(),
                        List.of("relation 1/2/3"),
                        false,
                        Optional.empty(),
                        "/kept",
                        0,
                        Optional.of("disk full"));
        DiscardedCommits named = unnamed.withNames(List.of("a\nb"));
        Situation now = leading().now();
        Situation later = leading().atWallClock(Situations.WALL.plusSeconds(601)).now();
        assertThat(Chronicle.discarded(now, unnamed, List.of())).isEmpty();
        assertThat(Chronicle.discarded(later, unnamed, List.of())).isPresent();
        RoleChange entry = Chronicle.discarded(now, named, List.of()).orElseThrow();
        assertThat(entry.message()).contains("found 100 committed", "tables: a b", "disk full");
        assertThat(Chronicle.discarded(later, named, List.of(entry))).isEmpty();
    }

    @Test
    void aPromotionIsTracedToTheRuleThatBeganIt() {
        assertThat(see(Situations.member().standby(900).ledBy("b").optime(1000)).orElseThrow().to())
                .isEqualTo(RoleChange.REPLICA);
        assertThat(
                        see(
                                Situations.member()
                                        .standby(900)
                                        .optime(1000)
                                        .formerlyLedBy("b")
                                        .silentPeer("b")
                                        .peer("c", false, 900, Map.of())))
                .isEmpty();
        assertThat(
                        see(
                                Situations.member()
                                        .standby(900)
                                        .ledBy("a")
                                        .leaseProvenBefore(Duration.ZERO)))
                .isEmpty();

        RoleChange change = see(leading()).orElseThrow();

        assertThat(change.from()).isEqualTo(RoleChange.REPLICA);
        assertThat(change.to()).isEqualTo(RoleChange.PRIMARY);
        assertThat(change.rule()).isEqualTo(713);
        assertThat(change.message()).isEqualTo("promoted self to leader by acquiring session lock");
        assertThat(change.steps())
                .extracting(Step::what)
                .containsExactly(
                        "trying to acquire the leader lease [rule 713]",
                        "the DCS confirmed the leader lease, epoch 7",
                        "promoting PostgreSQL because this member holds the leader"
                                + " lease [rule 803]");
        assertThat(change.before()).contains("b");
        assertThat(change.lost()).isEqualTo(OptionalLong.of(100));
        assertThat(change.outage()).contains(new Outage(Duration.ZERO, Duration.ofSeconds(30)));
        assertThat(change.proven()).contains(change.at().minusSeconds(2));
    }

    @Test
    void aRestartIsTheReasonForBothItsEnds() {
        Order restart = new Order.Restart(Optional.empty());
        PostgresAction action = new PostgresAction.Restart(Duration.ofSeconds(60));
        see(Situations.member().standby(900).ledBy("b"));
        see(Situations.member().standby(900).ledBy("b").ordered(restart));
        RoleChange stopped =
                see(Situations.member()
                                .ledBy("b")
                                .local(Situations.stopped(Role.REPLICA, true, "shut down"))
                                .doing(action, Optional.empty()))
                        .orElseThrow();
        RoleChange back = see(Situations.member().standby(900).ledBy("b")).orElseThrow();

        assertThat(stopped.rule()).isEqualTo(501);
        assertThat(back.to()).isEqualTo(RoleChange.REPLICA);
        assertThat(back.rule()).isEqualTo(501);
    }

    @Test
    void whatOneMemberDoesForHoursLeavesNothing() {
        see(leading());
        for (int i = 0; i < 50; i++) {
            assertThat(see(leading())).isEmpty();
        }
        see(leading().leaseProvenBefore(Duration.ofSeconds(25)));

        RoleChange change =
                see(Situations.member().local(Situations.stopped(Role.PRIMARY, false, "shut down")))
                        .orElseThrow();

        assertThat(change.to()).isEqualTo(RoleChange.STOPPED);
        assertThat(change.rule()).isEqualTo(101);
        assertThat(change.steps()).hasSize(1);
    }
}
