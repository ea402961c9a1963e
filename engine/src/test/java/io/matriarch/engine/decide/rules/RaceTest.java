package io.matriarch.engine.decide.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How long an answer of a peer counts, and who is asked at all. */
class RaceTest {
    /** Whether b or c could take over, who lacked rows this long ago. */
    private static Race.Verdict possible(Optional<Lsn> needed, Duration age) {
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
                .isInstanceOf(Race.Verdict.No.class);
        assertThat(new Candidates(led.peer("b", false, 1100, Map.of()).now()).further())
                .isInstanceOf(Race.Verdict.Yes.class);
    }

    @Test
    void whoWasStillReceivingTheLastRowsIsAskedAgainAtOnce() {
        Optional<Lsn> all = Optional.of(new Lsn(1000));
        assertThat(possible(all, Duration.ofMillis(40))).isInstanceOf(Race.Verdict.No.class);
        assertThat(possible(all, Duration.ofMillis(60)))
                .isEqualTo(new Race.Verdict.Ask(Set.of("b", "c")));
    }

    @Test
    void whoMayLagCountsForASecond() {
        assertThat(possible(Optional.empty(), Duration.ofMillis(990)))
                .isInstanceOf(Race.Verdict.Yes.class);
        assertThat(possible(Optional.empty(), Duration.ofMillis(1010)))
                .isEqualTo(new Race.Verdict.Ask(Set.of("b", "c")));
    }

    @Test
    void nobodyDisturbsACandidateWhoseLeaderHasJustLeft() {
        Situations handedOver =
                Situations.member().standby(1000).requested(Optional.of("b"), Optional.of("c"));

        assertThat(new Race(handedOver.now()).healthiest())
                .isEqualTo(new Race.Verdict.Ask(Set.of("c")));
        assertThat(new Race(handedOver.formerlyLedBy("b").now()).healthiest())
                .isInstanceOf(Race.Verdict.No.class);
    }

    /** Its candidate lacks rows, and so does it itself: it had lost power before it handed over. */
    @Test
    void whoGaveTheLeaseUpTakesItBackOnlyIfNobodyHasMore() {
        Situations returned =
                Situations.member()
                        .standby(1000)
                        .requested(Optional.of("a"), Optional.of("b"))
                        .peer("b", false, 900, Map.of())
                        .peer("c", false, 1000, Map.of());

        assertThat(new Race(returned.now()).healthiest()).isInstanceOf(Race.Verdict.Yes.class);
        returned.peer("c", false, 1100, Map.of());
        assertThat(new Race(returned.now()).healthiest()).isInstanceOf(Race.Verdict.No.class);
        returned.local(Situations.running(true, 2, 1000)).peerOn(2, "b", 900);
        assertThat(new Race(returned.now()).healthiest())
                .as("c is on a timeline that ended")
                .isInstanceOf(Race.Verdict.Yes.class);
    }

    /** b wrote on while it was cut off, and the cluster went on without it. */
    @Test
    void whatWasWrittenOnATimelineThatTheClusterHasLeftIsNotMore() {
        Situations heir =
                Situations.member()
                        .local(Situations.running(true, 2, 1000))
                        .peerOn(1, "b", 1100)
                        .peerOn(2, "c", 1000);

        assertThat(new Race(heir.now()).healthiest())
                .as("it is not known that the cluster went on")
                .isInstanceOf(Race.Verdict.No.class);
        assertThat(new Race(heir.clusterLeft(1, 1000).now()).healthiest())
                .isInstanceOf(Race.Verdict.Yes.class);
        heir.peerOn(2, "c", 1100);
        assertThat(new Race(heir.now()).healthiest()).isInstanceOf(Race.Verdict.No.class);
    }

    /** It has received them, and a query keeps it from replaying them. */
    @Test
    void rowsThatWereNotReplayedYetAreMore() {
        Situations behind =
                Situations.member()
                        .local(Situations.running(true, 2, 1050))
                        .clusterLeft(1, 1000)
                        .peerOn(2, "c", 1050)
                        .peerReplaying(1, "b", 1100, 990);
        assertThat(new Race(behind.now()).healthiest()).isInstanceOf(Race.Verdict.No.class);
        behind.peerReplaying(1, "b", 1100, 1100);
        assertThat(new Race(behind.now()).healthiest()).isInstanceOf(Race.Verdict.Yes.class);
    }

    /** The next leader died before anybody had anything of it. */
    @Test
    void ofTwoOnATimelineThatTheClusterHasLeftWhoHasMoreLeads() {
        Situations left =
                Situations.member()
                        .local(Situations.running(true, 1, 1000))
                        .formerlyLedBy("c")
                        .clusterLeft(1, 1000)
                        .peerOn(1, "b", 1100)
                        .peerOn(1, "c", 1000);
        assertThat(new Race(left.now()).healthiest()).isInstanceOf(Race.Verdict.No.class);
        left.local(Situations.running(true, 1, 1200));
        assertThat(new Race(left.now()).healthiest()).isInstanceOf(Race.Verdict.Yes.class);
        left.peerOn(2, "c", 1000);
        assertThat(new Race(left.now()).healthiest()).isInstanceOf(Race.Verdict.No.class);
    }

    @Test
    void whoWroteOnAfterTheClusterHadLeftItsTimelineStandsBack() {
        Situations parted =
                Situations.member()
                        .local(Situations.running(true, 1, 1100))
                        .formerlyLedBy("c")
                        .peerOn(2, "b", 1050)
                        .peerOn(1, "c", 990);
        assertThat(new Race(parted.now()).healthiest()).isInstanceOf(Race.Verdict.Yes.class);
        assertThat(new Race(parted.clusterLeft(1, 1000).now()).healthiest())
                .isInstanceOf(Race.Verdict.No.class);
        parted.stoppedPeer("b");
        assertThat(new Race(parted.now()).healthiest())
                .as("it has more than the others that are left")
                .isInstanceOf(Race.Verdict.Yes.class);
    }

    /** Another product, or an older release, stands back for whoever has the higher position. */
    @Test
    void nobodyStandsBackForEver() {
        Situations parted =
                Situations.member()
                        .local(Situations.running(true, 1, 1100))
                        .clusterLeft(1, 1000)
                        .peerOn(2, "b", 1050)
                        .peerOn(1, "c", 990);
        assertThat(new Race(parted.now()).healthiest())
                .as("nobody has led for long")
                .isInstanceOf(Race.Verdict.Yes.class);
    }

    /** The answer to its request came late. Else the wait would begin anew with each such one. */
    @Test
    void aLeaseThatWasFoundIsNotGivenUpForAPatroniThatStandsBack() {
        Situations finder =
                Situations.member()
                        .standby(1100)
                        .clusterLeft(1, 1000)
                        .ledBy("a")
                        .formerlyLedBy("a")
                        .leaseProvenBefore(Duration.ZERO)
                        .leaseFound()
                        .peerOn(1, "c", 990);

        assertThat(new Race(finder.patroniOn(2, "b", 1050).now()).nobodyHasMore())
                .isInstanceOf(Race.Verdict.Yes.class);
        assertThat(new Race(finder.patroniOn(2, "b", 1100).now()).nobodyHasMore())
                .isInstanceOf(Race.Verdict.No.class);
        assertThat(new Race(finder.peerOn(2, "b", 1050).now()).nobodyHasMore())
                .isInstanceOf(Race.Verdict.No.class);
    }

    /** Patroni, as the request's leader, waits for this member in place of that candidate. */
    @Test
    void whoMayNotRaceAsksWhetherAnOverdueSwitchoverIsLeftToIt() {
        Situations unnamed =
                Situations.member()
                        .standby(1000)
                        .failsafe("b", "c")
                        .requested(Optional.of("b"), Optional.of("c"));

        assertThat(unnamed.decide().effects()).containsExactly(new Effect.Probe(Set.of("c")));
        assertThat(unnamed.peerOn(1, "c", 1000).decide().effects()).isEmpty();
        assertThat(unnamed.stoppedPeer("c").decide().effects())
                .hasExactlyElementsOfTypes(Effect.ClearFailover.class);
    }

    /** Its daemon began while the store was away; others agreed meanwhile that somebody leads. */
    @Test
    void aFormerPrimaryWaitsForThoseWhoMayHaveLedWithoutTheStore() {
        Memory led = Memory.START.withWasPrimary(true);
        Situations back = Situations.member().failsafe("a", "b").remembering(led);

        assertThat(Notices.look(back.now()).vacancy().strangeSince()).isEmpty();
        assertThat(Notices.look(back.failsafe("a", "b", "d").now()).vacancy().strangeSince())
                .isPresent();
    }

    /** A promotion takes the next number that is free, so a dead end lies between two lines. */
    @Test
    void whatIsOnATimelineThatTheHistorySkipsIsNotTheClusters() {
        List<HistoryLine> lines = List.of(left(1, 500), left(3, 900));
        ClusterView cluster = Situations.member().history(lines).now().cluster();
        Lsn far = new Lsn(2000);

        assertThat(
                        IntStream.of(1, 2, 3, 4)
                                .mapToObj(timeline -> cluster.common(timeline, far, far)))
                .containsExactly(new Lsn(500), new Lsn(500), new Lsn(900), far);
    }

    private static HistoryLine left(int timeline, long at) {
        return new HistoryLine(timeline, new Lsn(at), "", Optional.empty(), Optional.empty());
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
        Memory unheard = Notices.look(Situations.member().storeDown().now());

        assertThat(Situations.member().now().seemsGone("d")).isTrue();
        assertThat(Situations.member().remembering(unheard).now().seemsGone("d")).isFalse();
    }

    /** The store is back with the keys of before the last promotion. */
    @Test
    void aVoterWithMoreOnAnEarlierTimelineIsNotAwaitedForEver() {
        Situations later =
                Situations.member()
                        .standbyOn(2, 1000)
                        .configured("synchronous_mode", "quorum")
                        .published("c", 1, "a", "b")
                        .peerOn(1, "b", 1100)
                        .peerOn(2, "c", 1000)
                        .formerlyLedBy("c");

        assertThat(new Race(later.readBefore(Duration.ofMinutes(2)).now()).healthiest())
                .as("the store was away")
                .isInstanceOf(Race.Verdict.No.class);
        later.remembering(SynchronousRulesTest.LONG_FREE);
        assertThat(new Race(later.now()).healthiest()).isInstanceOf(Race.Verdict.Yes.class);
        assertThat(new Race(later.published("c", 0, "a", "b").now()).healthiest())
                .as("it needs no vote")
                .isInstanceOf(Race.Verdict.No.class);
    }

    /** Their records come back one by one after an outage of the store. */
    @Test
    void whomOnlyTheFailsafeKeyNamesIsAskedToo() {
        Situations racing =
                Situations.member().standby(1000).withoutRecord("c").failsafe("a", "b", "c", "d");

        assertThat(new Race(racing.now()).healthiest())
                .isEqualTo(new Race.Verdict.Ask(Set.of("b", "c", "d")));
        assertThat(racing.now().member("d").apiUrl()).contains("http://d:8008/patroni");
        assertThat(new Race(racing.configured("failsafe_mode", false).now()).healthiest())
                .as("nobody keeps that key up")
                .isEqualTo(new Race.Verdict.Ask(Set.of("b")));
    }

    /** The store may be back without a later leader's history, and before that one's record. */
    @Test
    void aFormerPrimaryThatFoundTheStoreSilentWaitsForItsStandbys() {
        Memory led = Memory.START.withWasPrimary(true);
        Memory unheard = Notices.look(Situations.member().storeDown().remembering(led).now());
        Situations back = Situations.member().standby(1000).slotOf("d");

        assertThat(back.remembering(unheard).decide().message())
                .isEqualTo("waiting for other members to register in the DCS");
        assertThat(Notices.look(back.remembering(led).now()).vacancy().strangeSince())
                .as("the store answered from the start")
                .isEmpty();
        assertThat(
                        Notices.look(back.slotOf("b").remembering(unheard).now())
                                .vacancy()
                                .strangeSince())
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
        assertThat(new Race(named.now()).healthiest()).isEqualTo(new Race.Verdict.Ask(Set.of("b")));
        named.peer("b", true, 0, Map.of());
        assertThat(new Race(named.now()).healthiest()).isInstanceOf(Race.Verdict.No.class);
        named.silentPeer("b");
        assertThat(new Race(named.now()).healthiest()).isInstanceOf(Race.Verdict.Yes.class);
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
        assertThat(new Race(found.now()).nobodyHasMore()).isInstanceOf(Race.Verdict.No.class);
        found.requested(Optional.empty(), Optional.of("a"));
        assertThat(new Race(found.now()).nobodyHasMore()).isInstanceOf(Race.Verdict.Yes.class);
    }
}
