package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Situations.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.FailsafeQuestion;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long a member stays out of elections after it has acknowledged a leader. */
class FailsafeRequestTest {
    private final Situation standby =
            member().standby(1000).ledBy("b").configured("failsafe_mode", true).now();

    @Test
    void aLittleLongerThanTheRequestStates() {
        Memory memory = acknowledge(Memory.START, Optional.of(Duration.ofSeconds(3)));

        assertThat(boundFor(memory)).isEqualTo(Duration.ofMillis(3160));
    }

    @Test
    void aWholeTtlIfTheRequestStatesNothing() {
        Memory memory = acknowledge(Memory.START, Optional.empty());

        assertThat(boundFor(memory)).isEqualTo(standby.settings().ttl().plusSeconds(1));
    }

    @Test
    void aLaterRequestDoesNotShortenIt() {
        Memory first = acknowledge(Memory.START, Optional.of(Duration.ofSeconds(20)));
        Memory second = acknowledge(first, Optional.of(Duration.ofSeconds(3)));

        assertThat(boundFor(second)).isEqualTo(boundFor(first));
    }

    @ParameterizedTest
    @CsvSource({"/service/demo, a, true", "/service/demo, c, false", "/rescue/demo, a, false"})
    void onlyTheMemberThatIsMeantAcknowledges(String path, String member, boolean acknowledges) {
        Memory started = Memory.START.withTerms(it -> it.withPath(Optional.of("/service/demo")));
        FailsafeQuestion request =
                new FailsafeQuestion("b", "", "", Map.of(), Optional.empty())
                        .inCluster(path)
                        .forMember(member);
        Event event =
                new Event.FailsafeRequested(
                        1,
                        request,
                        standby.settings(),
                        false,
                        Optional.of(standby.withMemory(started)));

        assertThat(HaLoop.step(started, event).memory().agreement().isPresent())
                .isEqualTo(acknowledges);
    }

    private Memory acknowledge(Memory memory, Optional<Duration> reliance) {
        FailsafeQuestion request = new FailsafeQuestion("b", "", "", Map.of(), reliance);
        Event event =
                new Event.FailsafeRequested(
                        1, request, standby.settings(), false, Optional.of(standby));
        return HaLoop.step(memory, event).memory();
    }

    private Duration boundFor(Memory memory) {
        return Duration.ofNanos(memory.agreement().orElseThrow().until() - standby.now());
    }
}
