package io.matriarch.postgres.monitor;

import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers questions with pictures taken after they were asked; one picture may answer several. */
public final class Observations {
    private static final Logger log = LoggerFactory.getLogger(Observations.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Executor lane;
    private final Scheduler scheduler;
    private final Supplier<LocalState> camera;
    private List<Consumer<LocalState>> waiting = new ArrayList<>();
    private volatile boolean answeredQueries = true;
    private volatile Optional<LocalState> last = Optional.empty();

    public Observations(Executor lane, Scheduler scheduler, Supplier<LocalState> camera) {
        this.lane = lane;
        this.scheduler = scheduler;
        this.camera = camera;
    }

    /**
     * @param to hears of it on the observing lane, and must not hold it up
     */
    public synchronized void ask(Consumer<LocalState> to) {
        waiting.add(to);
        if (waiting.size() == 1) {
            lane.execute(this::round);
        }
    }

    /** The result completes on the observing thread, so what depends on it must not block. */
    public CompletableFuture<LocalState> next() {
        CompletableFuture<LocalState> result = new CompletableFuture<>();
        ask(result::complete);
        return result;
    }

    /** Whether the status query got a result in the last observation. */
    public boolean answeredQueries() {
        return answeredQueries;
    }

    /** The result of the last observation; empty before the first. */
    public Optional<LocalState> last() {
        return last;
    }

    private synchronized List<Consumer<LocalState>> take() {
        List<Consumer<LocalState>> taken = waiting;
        waiting = new ArrayList<>();
        return taken;
    }

    private void round() {
        List<Consumer<LocalState>> asked = take();
        LocalState state;
        try {
            state = camera.get();
        } catch (RuntimeException e) {
            // Nobody may wait for ever: try again until there is a picture.
            log.error("could not determine the state of PostgreSQL; retrying", e);
            asked.forEach(to -> scheduler.after(PAUSE, () -> ask(to)));
            return;
        }
        answeredQueries = state.status().isPresent();
        last = Optional.of(state);
        asked.forEach(to -> to.accept(state));
    }
}
