package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.model.SampleTerms.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.matriarch.engine.decide.loop.Decision;
import io.matriarch.engine.port.FormerMembers;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The DCS is empty, and so is the data directory of member a. */
class BootstrapGuardTest {
    private static Situations alone() {
        return member().local(Situations.empty())
                .initialize(Optional.empty())
                .withoutKey("b")
                .withoutKey("c");
    }

    private static Situations knowingB(boolean overridden) {
        return alone().formerMembers(
                        new FormerMembers(
                                Map.of("b", "http://b:8008/patroni"), overridden, "rm members"));
    }

    private static Situations withBackups() {
        return alone().formerMembers(
                        FormerMembers.NONE.withBackups(Optional.of("there are backups")));
    }

    static Stream<Arguments> allowed() {
        return Stream.of(
                arguments("a first installation", alone()),
                arguments(
                        "a standby cluster with the primary cluster's backups",
                        withBackups().following()),
                arguments("b responds and has no data", knowingB(false).emptyPeer("b")),
                arguments("the operator has overridden the guard", knowingB(true).silentPeer("b")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("allowed")
    void bootstraps(String description, Situations situation) {
        assertThat(situation.decide().effects())
                .hasExactlyElementsOfTypes(Effect.ClaimInitialize.class);
    }

    static Stream<Arguments> refused() {
        return Stream.of(
                arguments(
                        member().local(Situations.empty()).initialize(Optional.empty()),
                        "b has data"),
                arguments(knowingB(false).peerOn(1, "b", 1000), "b has data"),
                arguments(withBackups(), "there are backups"),
                arguments(knowingB(false).stoppedPeer("b"), "b may have data"),
                arguments(knowingB(false).silentPeer("b"), "b may have data and did not respond"),
                arguments(
                        knowingB(false).silentPeer("b"),
                        "To bootstrap regardless, with an empty database or with bootstrap.method, run: rm members"),
                arguments(
                        alone().knowing(term(1, "b")).emptyPeer("b").silentPeer("c"),
                        "c may have data"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("refused")
    void waitsForMembersThatMayHaveData(Situations situation, String message) {
        Decision decision = situation.decide();

        assertThat(decision.message()).contains(message);
        assertThat(decision.effects()).isEmpty();
    }

    @Test
    void asksFormerMembersFirst() {
        assertThat(knowingB(false).decide().effects())
                .containsExactly(new Effect.Probe(Set.of("b")));
    }
}
