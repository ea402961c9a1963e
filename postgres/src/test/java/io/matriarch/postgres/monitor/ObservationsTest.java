package io.matriarch.postgres.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ObservationsTest {
    private static final LocalState STATE =
            new LocalState(
                    LocalState.DataDirectory.EMPTY,
                    "",
                    Optional.empty(),
                    false,
                    io.matriarch.engine.model.MemberState.STOPPED,
                    io.matriarch.engine.model.Role.UNINITIALIZED,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    Map.of(),
                    0,
                    Optional.empty());

    private final Deque<Runnable> lane = new ArrayDeque<>();
    private final Deque<Runnable> decisions = new ArrayDeque<>();
    private final Deque<Runnable> timers = new ArrayDeque<>();
    private final List<LocalState> heard = new ArrayList<>();
    private boolean broken;
    private final Observations observations =
            new Observations(
                    lane::add,
                    new Scheduler() {
                        @Override
                        public long nanos() {
                            return 0;
                        }

                        @Override
                        public Instant wall() {
                            return Instant.EPOCH;
                        }

                        @Override
                        public void execute(Runnable task) {
                            decisions.add(task);
                        }

                        @Override
                        public Cancellable after(Duration delay, Runnable task) {
                            timers.add(task);
                            return () -> {};
                        }
                    },
                    () -> {
                        if (broken) {
                            throw new IllegalStateException("a fault of the test");
                        }
                        return STATE;
                    });

    @Test
    void oneLookAnswersAllWhoAskedBeforeItWithoutTheDecisionLane() {
        observations.ask(heard::add);
        observations.ask(heard::add);
        assertThat(lane).hasSize(1);
        lane.remove().run();
        assertThat(heard).containsExactly(STATE, STATE);
        assertThat(decisions).isEmpty();
    }

    @Test
    void nobodyWaitsForEverBecauseOfALookThatFailed() {
        broken = true;
        observations.ask(heard::add);
        lane.remove().run();
        assertThat(heard).isEmpty();
        broken = false;
        timers.remove().run();
        lane.remove().run();
        assertThat(heard).containsExactly(STATE);
    }
}
