package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.model.SampleTerms.floor;
import static io.matriarch.engine.model.SampleTerms.sync;
import static io.matriarch.engine.model.SampleTerms.term;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.SavedKeys;
import io.matriarch.engine.model.Term;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A member keeps the keys that it has read without a leader, until a later term begins. */
class SavedKeysTest {
    private static final Term LISTED = term(3, "b", Branch.FIRST, sync("b", 0, "a"));
    private static final SavedKeys REMOVED = new SavedKeys(3, sync("b", 0), Set.of());
    private static final Term SAVED = LISTED.withSavedKeys(List.of(REMOVED));

    private static Term updated(Situations situation) {
        return Terms.update(situation.now()).newest().orElseThrow();
    }

    private static Situations standby(Term known) {
        return member().configured("synchronous_mode", true).knowing(known);
    }

    @Test
    void keysAreSavedOnlyWithoutALeader() {
        assertThat(updated(standby(LISTED).published("b", 0))).isEqualTo(SAVED);
        assertThat(
                        updated(
                                standby(LISTED)
                                        .published("b", 0)
                                        .ledBy("b")
                                        .key("b", "b", "id-b", Optional.of(LISTED))))
                .isEqualTo(LISTED);
    }

    @Test
    void theFloorTellsWhichTermAKeyBelongsTo() {
        assertThat(updated(standby(LISTED).published("c", 0).floor(floor(5, 900))).savedKeys())
                .containsExactly(new SavedKeys(5, sync("c", 0), Set.of()));
        assertThat(updated(standby(LISTED).published("c", 0).floor(floor(2, 900))).savedKeys())
                .isEmpty();
    }

    @Test
    void aRestoredSyncKeyDoesNotReplaceTheSavedOne() {
        assertThat(standby(SAVED).published("b", 0, "a").now().recorded().syncSets())
                .containsExactly(sync("b", 0, "a"), sync("b", 0));
    }

    @Test
    void aSavedFailsafeKeyKeepsAnUnlistedMemberOut() {
        Term known =
                term(3, "b")
                        .withSavedKeys(List.of(new SavedKeys(3, sync("b", 0), Set.of("b", "c"))));

        assertThat(member().failsafe("a", "b", "c").knowing(known).decide().message())
                .contains("the /failsafe key does not list");
    }

    @Test
    void savedKeysOutlastALaterRevisionButNotALaterTerm() {
        Term revised = LISTED.numbered(3, 7);

        assertThat(updated(standby(SAVED).key("b", "b", "id-b", Optional.of(revised))))
                .isEqualTo(SAVED.numbered(3, 7));
        assertThat(updated(standby(SAVED).key("b", "b", "id-b", Optional.of(term(4, "b")))))
                .isEqualTo(term(4, "b"));
    }

    @Test
    void aMemberAdoptsTheKeysThatAnotherOneHasSaved() {
        assertThat(
                        updated(
                                standby(LISTED.numbered(3, 7))
                                        .key("c", "c", "id-c", Optional.of(SAVED))))
                .isEqualTo(SAVED.numbered(3, 7));
    }

    @Test
    void aLeaderThatIsStillInItsTermTakesAHigherNumber() {
        Situations primary =
                member().ledBy("a").leaseProvenBefore(Duration.ZERO).knowing(LISTED).primary();
        Memory begun = Terms.begin(primary.now());
        Term own = begun.terms().newest().orElseThrow();
        Term ofStandby =
                own.withSavedKeys(List.of(new SavedKeys(own.number(), sync("a", 0), Set.of())));

        Term next =
                updated(
                        primary.remembering(begun)
                                .knowing(own)
                                .key("b", "b", "id-b", Optional.of(ofStandby)));

        assertThat(next.number()).isEqualTo(own.number() + 1);
        assertThat(next.savedKeys()).isEmpty();
    }
}
