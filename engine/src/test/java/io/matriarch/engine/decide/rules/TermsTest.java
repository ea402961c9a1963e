package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.model.SampleTerms.branch;
import static io.matriarch.engine.model.SampleTerms.sync;
import static io.matriarch.engine.model.SampleTerms.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SampleTerms;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class TermsTest {
    private static final Term KNOWN = term(3, "c");

    private static Term updated(Situations situation) {
        return Terms.update(situation.now()).newest().orElseThrow();
    }

    private static Situations leaseHolder() {
        return member().ledBy("a").leaseProvenBefore(Duration.ZERO).knowing(KNOWN);
    }

    /** A primary that has begun term 4. */
    private static Situations leader() {
        Situations primary = leaseHolder().primary();
        Memory begun = Terms.begin(primary.now());
        return primary.remembering(begun).knowing(begun.terms().newest().orElseThrow());
    }

    static Stream<Arguments> published() {
        return Stream.of(
                arguments("a higher number", term(4, "b"), true),
                arguments("a higher revision", KNOWN.numbered(3, 1), true),
                arguments("a lower number", term(2, "b").numbered(2, 9), false),
                arguments(
                        "a lower number on a later timeline",
                        term(1, "b", branch(2, 1, 500), SyncState.NONE),
                        true),
                arguments(
                        "another system identifier",
                        SampleTerms.ofOtherCluster(term(9, "b")),
                        false));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("published")
    void adoptsOnlyANewerTermOfItsCluster(String description, Term seen, boolean adopted) {
        Situations standby = member().knowing(KNOWN).key("b", "b", "id-b", Optional.of(seen));

        assertThat(updated(standby)).isEqualTo(adopted ? seen : KNOWN);
    }

    @Test
    void forgetsTheTermOfAnotherCluster() {
        assertThat(Terms.update(member().knowing(SampleTerms.ofOtherCluster(KNOWN)).now()).newest())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 4", "3, 4", "7, 8"})
    void aNewTermFollowsTheKnownAndTheReleasedTerm(long released, long number) {
        Term begun =
                Terms.begin(leaseHolder().released(released).now()).terms().newest().orElseThrow();

        assertThat(begun.number()).isEqualTo(number);
        assertThat(begun.leader()).isEqualTo("a");
        assertThat(begun.idOf("a")).contains("id-a");
    }

    @Test
    void aStandbyBeginsItsTermWithTheRecordedState() {
        Situations winner =
                leaseHolder().clusterLeft(1, 1000).published("c", 0, "a").peerOn(5, "b", 900);
        Term begun = Terms.begin(winner.now()).terms().newest().orElseThrow();

        assertThat(begun.timelines().current()).isEqualTo(branch(2, 1, 1000));
        assertThat(begun.timelines().highest()).isEqualTo(5);
        assertThat(begun.sync()).isEqualTo(sync("c", 0, "a"));
    }

    /** Timeline 2 begins at 1000. Only WAL past that point shows that timeline 1 goes on. */
    @ParameterizedTest
    @CsvSource({"900, 2", "1000, 2", "1100, 1"})
    void aStandbyLeaderThatIsOnlyBehindKeepsTheRecordedBranch(long position, int recorded) {
        Situations leader =
                leaseHolder()
                        .following()
                        .standbyOn(1, position)
                        .knowing(term(3, "c", branch(2, 1, 1000), SyncState.NONE));
        Memory memory = Terms.begin(leader.now());
        Term begun = memory.terms().newest().orElseThrow();
        Term revised = updated(leader.remembering(memory).knowing(begun));

        assertThat(begun.timelines().current().timeline()).isEqualTo(recorded);
        assertThat(revised.timelines().current().timeline()).isEqualTo(recorded);
    }

    /** After a loss of the DCS, the outdated set alone would let b win without the last commits. */
    @Test
    void aNewTermDoesNotRepeatASetThatTheDcsContradicts() {
        SyncState outdated = sync("c", 0, "b");
        Situations winner =
                leaseHolder().knowing(term(3, "c", Branch.FIRST, outdated)).published("c", 0, "a");

        assertThat(Terms.begin(winner.now()).terms().newest().orElseThrow().sync())
                .isNotEqualTo(outdated);
    }

    @Test
    void theLeaderRevisesItsTermOnlyWhenAFactChanges() {
        assertThat(updated(leader()).revision()).isZero();

        Term revised = updated(leader().failsafe("a", "b"));
        assertThat(revised.revision()).isEqualTo(1);
        assertThat(revised.failsafe()).containsExactly("a", "b");
        assertThat(updated(leader().primaryOnTimeline(2)).timelines().highest()).isEqualTo(2);
    }

    @Test
    void theLeaderOvertakesATermThatItMissedInTheElection() {
        Term next = updated(leader().key("b", "b", "id-b", Optional.of(term(9, "b"))));

        assertThat(next.leader()).isEqualTo("a");
        assertThat(next.number()).isEqualTo(10);
    }

    @Test
    void aPromotionIsRecordedEvenAfterTheLeaseIsLost() {
        Term next = updated(member().knowing(term(3, "a")).primaryOnTimeline(2).storeDown());

        assertThat(next.timelines().current().timeline()).isEqualTo(2);
    }

    @Test
    void aStandbyKeepsATermOnBehalfOfAPatroniLeader() {
        Situations standby =
                member().knowing(KNOWN)
                        .ledBy("b")
                        .publishing("b", Role.PRIMARY, 2)
                        .clusterLeft(1, 500)
                        .published("b", 0, "a");
        Term first = updated(standby);

        assertThat(first.number()).isEqualTo(4);
        assertThat(first.leader()).isEqualTo("b");
        assertThat(first.timelines().current()).isEqualTo(branch(2, 1, 500));
        assertThat(updated(standby.knowing(first))).isEqualTo(first);

        Term revised = updated(standby.published("b", 0, "c"));
        assertThat(revised.sync()).isEqualTo(sync("b", 0, "c"));
        assertThat(revised.number()).isEqualTo(4);
        assertThat(revised.revision()).isEqualTo(1);
    }

    @Test
    void noTermIsMadeFromARestoredDcs() {
        Term newer = term(3, "c", branch(3, 1, 500, 2, 600), SyncState.NONE);

        assertThat(updated(member().knowing(newer).ledBy("b").clusterLeft(1, 500)))
                .isEqualTo(newer);
    }
}
