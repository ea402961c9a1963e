package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.PoolerPort;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each planned stop runs inside a pause of the poolers, and P11 finds a pause that never ends. */
class PoolersScenarioTest {

    private static Simulation.Result run(String request, Cluster.Wrapping wrapping) {
        Quiet.engine();
        String text =
                "member a\nmember b start=2s\nat 1s: add-poolers\nat 30s: %s\nat 50s: end-faults\n"
                        .formatted(request);
        return Simulation.of(ScenarioParser.parse(request, text), 10_000, wrapping).run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"switchover a b", "restart a", "stop-daemon a"})
    void thePrimaryStopsWhileThePoolersArePaused(String request) {
        Simulation.Result result = run(request, Cluster.Wrapping.NONE);

        assertThat(result.violation()).isEmpty();
        assertThat(String.join("\n", result.trace()))
                .containsSubsequence(
                        "a  pauses the poolers",
                        "a  PostgreSQL told to stop: FAST",
                        "a  resumes the poolers at the next primary");
    }

    @ParameterizedTest
    @ValueSource(strings = {"switchover a b", "stop-daemon a"})
    void aPauseThatIsNeverEndedIsFound(String request) {
        Cluster.Wrapping bug =
                new Cluster.Wrapping() {
                    @Override
                    public PoolerPort poolers(PoolerPort port) {
                        return new PausesTwice(port);
                    }
                };

        assertThat(run(request, bug).violation().map(Violation::invariant)).contains("P11");
    }

    private record PausesTwice(PoolerPort port) implements PoolerPort {
        @Override
        public boolean isConfigured() {
            return true;
        }

        @Override
        public Optional<Pause> pause(boolean required, Consumer<Optional<String>> done) {
            port.pause(required, any -> {});
            return port.pause(required, done);
        }
    }
}
