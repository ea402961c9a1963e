package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Situations.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.election.Election;
import io.matriarch.engine.decide.election.Verdict;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What sites change in the decisions of member {@code a}. */
class SitePlacementTest {
    private static Situations leader() {
        return member().primary().ledBy("a").leaseProvenBefore(Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @CsvSource({
        "any, 1, b c d e f g",
        "local_only, 3, c g",
        "remote_only, 4, d e f",
        "prefer_local, 1, c g",
        "prefer_local, 4, c g b d",
        "prefer_remote, 1, d e f",
        "prefer_remote, 5, d e f b c",
        "balanced, 1, d f c e g b",
        "REMOTE_ONLY, 1, d e f",
        "misspelled, 1, b c d e f g"
    })
    void synchronousStandbysAreChosenBySite(String mode, int count, String expected) {
        Situations s =
                leader().inSite("east", "a", "c", "g")
                        .inSite("west", "d", "e")
                        .inSite("north", "f")
                        .configured("synchronous_cross_site", mode, "synchronous_node_count", count)
                        .awaiting(StandbyNames.OFF, "b", 9, "c", 9, "d", 9, "e", 9, "f", 9, "g", 9);

        assertThat(new SyncCandidates(s.now()).fit()).containsExactly(expected.split(" "));
    }

    @Test
    void aPrimaryWithoutASiteUsesAnyStandby() {
        Situations s =
                leader().inSite("west", "c")
                        .configured("synchronous_cross_site", "local_only")
                        .awaiting(StandbyNames.OFF, "b", 9, "c", 9);

        assertThat(new SyncCandidates(s.now()).fit()).containsExactly("b", "c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLastStandbyStaysListedUnderThePlaceholder(boolean quorum) {
        SyncState key = new SyncState(Optional.of("a"), List.of("b"), 0);
        StandbyNames b =
                quorum ? StandbyNames.any(1, key.voters()) : StandbyNames.all(key.voters());
        StandbyNames blocked = StandbyNames.nobody(quorum);

        assertThat(SyncStep.next("a", key, b, blocked, Set.of()))
                .isEqualTo(new SyncStep.Await(blocked));
        assertThat(SyncStep.next("a", key, blocked, blocked, Set.of()))
                .isEqualTo(new SyncStep.Rest());
        assertThat(SyncStep.next("a", key, blocked, b, Set.of())).isEqualTo(new SyncStep.Await(b));
        assertThat(SyncStep.next("a", key, StandbyNames.OFF, blocked, Set.of()))
                .as("unless commits did not wait")
                .isEqualTo(new SyncStep.Publish(SyncStep.onlyMe("a")));
    }

    /** The former leader is in the site east, and a has the WAL position 1000 and priority 2. */
    @ParameterizedTest
    @CsvSource({
        "east, west, 1000, 9, , true",
        "west, east, 1000, 1, , false",
        "west, east, 900, 9, , true",
        "east, west, 1100, 1, , false",
        "east, east, 1000, 9, , false",
        "west, north, 1000, 9, , false",
        "west, east, 1000, 0, , true",
        "west, east, 1000, 9, west, true",
        "east, west, 900, 1, west, false",
        "east, north, 1000, 1, west, false",
        "north, east, 1000, 9, west, true"
    })
    void theSiteBreaksTies(
            String own, String other, long position, int priority, String requested, boolean wins) {
        Situations s =
                member().standby(1000)
                        .tagged("failover_priority", 2)
                        .formerlyLedBy("c")
                        .silentPeer("c")
                        .inSite("east", "c")
                        .inSite(own, "a")
                        .inSite(other, "b")
                        .peer("b", false, position, Map.of("failover_priority", priority));
        if (requested != null) {
            s.switchoverToSite(Optional.of("c"), requested);
        }

        assertThat(s.decide().takesOver()).isEqualTo(wins);
    }

    /** The winner of a switchover has cleared the request, and a slow DCS makes it run again. */
    @ParameterizedTest
    @CsvSource({"west, 1", "east, 2"})
    void theHolderOfTheLeaseYieldsNeitherToASiteNorToAPriority(String site, int priorityOfB) {
        Situation s =
                member().standby(1000)
                        .formerlyLedBy("c")
                        .leaseFound()
                        .inSite(site, "a")
                        .inSite("east", "b", "c")
                        .peer("b", false, 1000, Map.of("failover_priority", priorityOfB))
                        .silentPeer("c")
                        .now();

        assertThat(Election.decide(Ballots.of(s, Optional.empty())))
                .isInstanceOf(Verdict.Lead.class);
    }

    @Test
    void theLeaderStaysIfTheRequestedSiteCannotLead() {
        Situations s =
                leader().inSite("east", "a", "b")
                        .inSite("west", "c")
                        .peer("b", false, 1000, Map.of())
                        .stoppedPeer("c")
                        .switchoverToSite(Optional.of("a"), "west");

        assertThat(s.decide().message()).contains("switchover is not possible");
    }

    @Test
    void aRequestWithOnlyASiteAcceptsNoDataLoss() {
        assertThat(Handovers.acceptsLoss(leader().switchoverToSite(Optional.empty(), "west").now()))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"east, east, c", "west, east, c", "east, west, b", "west, west, c"})
    void aBaseBackupComesFromTheOwnSite(String leaderSite, String replicaSite, String source) {
        Situation s =
                member().ledBy("b")
                        .publishing("c", Map.of("clonefrom", true))
                        .inSite("east", "a")
                        .inSite(leaderSite, "b")
                        .inSite(replicaSite, "c")
                        .now();

        assertThat(Upstreams.cloneSource(s, s.member("b")).name()).isEqualTo(source);
    }
}
