package io.matriarch.engine.decide.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.matriarch.engine.decide.loop.Decision;
import io.matriarch.engine.decide.state.Memory;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Member c registers between the election of member a and its promotion. */
class LateMemberTest {
    private static final String ASKS = "requesting the WAL positions";
    private static final String PROMOTES = "promoting PostgreSQL";

    private static Situations electing() {
        return Situations.member().standby(1000).peer("b", false, 900, Map.of());
    }

    private static Memory won(Situations election) {
        Decision decision = election.decide();
        assertThat(decision.effects()).contains(new Effect.Acquire());
        return decision.memory();
    }

    private static Situations holdingLease(Memory memory) {
        return Situations.member()
                .standby(1000)
                .ledBy("a")
                .leaseProvenBefore(Duration.ZERO)
                .remembering(memory);
    }

    private static Arguments row(String name, UnaryOperator<Situations> c, String message) {
        return arguments(name, c, message);
    }

    static Stream<Arguments> responses() {
        return Stream.of(
                row("not asked yet", s -> s, ASKS),
                row("response pending", s -> s.slowPeer("c"), ASKS),
                row(
                        "more WAL",
                        s -> s.peer("c", false, 1001, Map.of()),
                        "releasing the leader key because c registered after the election and has more WAL"),
                row(
                        "a primary",
                        s -> s.peer("c", true, 0, Map.of()),
                        "releasing the leader key because c registered after the election and is a primary"),
                row("the same WAL", s -> s.peer("c", false, 1000, Map.of()), PROMOTES),
                row(
                        "a higher priority",
                        s -> s.peer("c", false, 1000, Map.of("failover_priority", 9)),
                        PROMOTES),
                row("PostgreSQL stopped", s -> s.stoppedPeer("c"), PROMOTES),
                row("unreachable", s -> s.silentPeer("c"), PROMOTES));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("responses")
    void theResponseOfALateMemberDecidesThePromotion(
            String name, UnaryOperator<Situations> c, String message) {
        Memory withoutC = won(electing().withoutKey("c"));

        assertThat(c.apply(holdingLease(withoutC)).decide().message()).startsWith(message);
    }

    @Test
    void onlyTheMemberWithANewAddressIsAsked() {
        Map<String, String> asked =
                Map.of("b", "http://b:8008/patroni", "c", "http://old:8008/patroni");
        Memory memory =
                won(electing().silentPeer("c"))
                        .withElection(it -> it.withAskedUrls(Optional.of(asked)));

        assertThat(holdingLease(memory).decide().effects()).contains(new Effect.Probe(Set.of("c")));
    }

    @Test
    void aMemberThatWasUnreachableAtTheSameAddressDoesNotDelayThePromotion() {
        Memory memory = won(electing().silentPeer("c"));

        assertThat(holdingLease(memory).decide().message()).startsWith(PROMOTES);
    }

    @Test
    void aManualFailoverIsNotUndone() {
        Memory memory =
                won(electing().withoutKey("c").requested(Optional.empty(), Optional.of("a")));

        assertThat(holdingLease(memory).peer("c", false, 2000, Map.of()).decide().message())
                .startsWith(PROMOTES);
    }

    @Test
    void aPrimaryForgetsTheAddressesOfItsElection() {
        Memory memory = won(electing().withoutKey("c"));
        Memory promoted = holdingLease(memory).primary().decide().memory();

        assertThat(promoted.election().askedUrls()).isEmpty();
    }
}
