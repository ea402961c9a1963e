package io.matriarch.engine.decide.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.loop.Observations;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SampleTerms;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** How long an answer of a peer counts, and who is asked at all. */
class CandidacyTest {
    /** Whether b or c could take over, who lacked rows this long ago. */
    private static Check possible(Optional<Lsn> needed, Duration age) {
        Situation situation =
                Situations.member()
                        .primary()
                        .ledBy("a")
                        .peer("b", false, 900, Map.of())
                        .peer("c", false, 900, Map.of())
                        .askedBefore(age)
                        .now();
        return new Candidates(situation).asRequested(needed);
    }

    /** Asked by a standby leader that gets nothing of the other site, which may follow that one. */
    @Test
    void whoHasMoreOnATimelineOfTheSameNumberIsFurther() {
        Situations led =
                Situations.member().standby(1000).ledBy("a").peer("c", false, 900, Map.of());

        assertThat(new Candidates(led.peer("b", false, 1000, Map.of()).now()).further())
                .isInstanceOf(Check.No.class);
        assertThat(new Candidates(led.peer("b", false, 1100, Map.of()).now()).further())
                .isInstanceOf(Check.Yes.class);
    }

    @Test
    void whoWasStillReceivingTheLastRowsIsAskedAgainAtOnce() {
        Optional<Lsn> all = Optional.of(new Lsn(1000));
        assertThat(possible(all, Duration.ofMillis(10))).isInstanceOf(Check.No.class);
        assertThat(possible(all, Duration.ofMillis(30))).isEqualTo(new Check.Ask(Set.of("b", "c")));
    }

    @Test
    void whoMayLagCountsForASecond() {
        assertThat(possible(Optional.empty(), Duration.ofMillis(990)))
                .isInstanceOf(Check.Yes.class);
        assertThat(possible(Optional.empty(), Duration.ofMillis(1010)))
                .isEqualTo(new Check.Ask(Set.of("b", "c")));
    }

    @Test
    void nobodyDisturbsACandidateWhoseLeaderHasJustLeft() {
        Situations handedOver =
                Situations.member().standby(1000).requested(Optional.of("b"), Optional.of("c"));

        assertThat(Candidacy.forFreeLease(handedOver.now()).effects())
                .contains(new Effect.Probe(Set.of("b", "c")));
        assertThat(Candidacy.forFreeLease(handedOver.formerlyLedBy("b").now()).effects()).isEmpty();
    }

    /** Its daemon started during a DCS outage, while the others acknowledged a leader. */
    @Test
    void aFormerPrimaryWaitsForThoseWhoMayHaveLedWithoutTheStore() {
        Memory led = Memory.START.withElection(it -> it.withWasPrimary(true));
        Situations back = Situations.member().failsafe("a", "b").remembering(led);

        assertThat(Observations.remember(back.now()).election().vacancy().incompleteSince())
                .isEmpty();
        assertThat(
                        Observations.remember(back.failsafe("a", "b", "d").now())
                                .election()
                                .vacancy()
                                .incompleteSince())
                .isPresent();
    }

    /** An operator named it, and it lost the store before it had written the failsafe key. */
    @Test
    void whoLedLastInSynchronousModeLeadsAgainThoughTheFailsafeKeyLacksIt() {
        Situations unnamed =
                Situations.member()
                        .standby(1000)
                        .failsafe("b", "c")
                        .configured("synchronous_mode", true);

        assertThat(unnamed.published("b", 0, "a").decide().rule()).isEqualTo(706);
        assertThat(unnamed.published("a", 0).decide().rule()).isEqualTo(713);
    }

    /** Who seems gone gets less time for its answer. */
    @Test
    void aRecordThatEndedInAnOutageOfTheStoreSaysNothing() {
        Memory unheard = Observations.remember(Situations.member().storeDown().now());

        assertThat(Situations.member().now().seemsGone("d")).isTrue();
        assertThat(Situations.member().remembering(unheard).now().seemsGone("d")).isFalse();
    }

    /** Their records come back one by one after an outage of the store. */
    @Test
    void whomOnlyTheFailsafeKeyNamesIsAskedToo() {
        Situations racing =
                Situations.member().standby(1000).withoutRecord("c").failsafe("a", "b", "c", "d");

        assertThat(Candidacy.forFreeLease(racing.now()).effects())
                .contains(new Effect.Probe(Set.of("b", "c", "d")));
        assertThat(racing.now().member("d").apiUrl()).contains("http://d:8008/patroni");
        assertThat(
                        Candidacy.forFreeLease(racing.configured("failsafe_mode", false).now())
                                .effects())
                .as("nobody keeps that key up")
                .contains(new Effect.Probe(Set.of("b")));
    }

    /** The store may be back without a later leader's history, and before that one's record. */
    @Test
    void aFormerPrimaryThatFoundTheStoreSilentWaitsForItsStandbys() {
        Memory led = Memory.START.withElection(it -> it.withWasPrimary(true));
        Memory unheard =
                Observations.remember(Situations.member().storeDown().remembering(led).now());
        Situations back =
                Situations.member().standby(1000).knowing(SampleTerms.term(1, "a")).withoutKey("c");

        assertThat(back.remembering(unheard).decide().message())
                .isEqualTo("waiting for other members to register in the DCS");
        assertThat(
                        Observations.remember(back.remembering(led).now())
                                .election()
                                .vacancy()
                                .incompleteSince())
                .as("the store answered from the start")
                .isEmpty();
        assertThat(
                        Observations.remember(
                                        Situations.member()
                                                .knowing(SampleTerms.term(1, "a"))
                                                .remembering(unheard)
                                                .now())
                                .election()
                                .vacancy()
                                .incompleteSince())
                .as("all have shown themselves")
                .isEmpty();
    }

    /** It has lost the store, and others let it go on. */
    @Test
    void noWordOfAnOperatorMakesASecondPrimary() {
        Situations named =
                Situations.member()
                        .standby(1000)
                        .formerlyLedBy("b")
                        .requested(Optional.empty(), Optional.of("a"));
        assertThat(Candidacy.forFreeLease(named.now()).effects())
                .contains(new Effect.Probe(Set.of("b", "c")));
        named.silentPeer("c");
        named.peer("b", true, 0, Map.of());
        assertThat(Candidacy.forFreeLease(named.now()).effects()).isEmpty();
        named.silentPeer("b");
        assertThat(Candidacy.forFreeLease(named.now()).effects())
                .containsExactly(new Effect.Acquire());
    }

    /** The leader died before it handed over, and an old lease came back with the store. */
    @Test
    void aCandidateThatFindsItselfLeadingLacksNothingUnlessTheOperatorAcceptsThat() {
        Situations found =
                Situations.member()
                        .standby(1000)
                        .peer("b", false, 1100, Map.of())
                        .peer("c", false, 900, Map.of());

        found.requested(Optional.of("c"), Optional.of("a"));
        assertThat(Candidacy.forHeldLease(found.now(), why -> Move.say(found.now(), why.words())))
                .isPresent();
        found.requested(Optional.empty(), Optional.of("a"));
        assertThat(Candidacy.forHeldLease(found.now(), why -> Move.say(found.now(), why.words())))
                .as("the catch-up of a manual failover")
                .isPresent();
        found.silentPeer("b").optime(80_000_000);
        assertThat(Candidacy.forHeldLease(found.now(), why -> Move.say(found.now(), why.words())))
                .isEmpty();
    }
}
