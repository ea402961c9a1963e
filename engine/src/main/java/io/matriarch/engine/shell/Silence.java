package io.matriarch.engine.shell;

import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.StorePort;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Scope;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * The store, and since when it is silent: since the first question was asked that it has not
 * answered. Lives on the decision lane.
 */
final class Silence implements StorePort {
    final DcsLatency latency = new DcsLatency();

    private final Scheduler scheduler;
    private final StorePort store;

    /** When the questions that are under way were asked, and how many at that moment. */
    private final TreeMap<Long, Integer> asked = new TreeMap<>();

    /** When the last call of each lane ended. The time in the queue is not the DCS's latency. */
    private final Map<Lane, Long> endedAt = new EnumMap<>(Lane.class);

    private OptionalLong since = OptionalLong.empty();

    Silence(Scheduler scheduler, StorePort store) {
        this.scheduler = scheduler;
        this.store = store;
    }

    /** Monotonic nanoseconds; empty when every question was answered. */
    OptionalLong since() {
        return since;
    }

    @Override
    public DcsTraits traits() {
        return store.traits();
    }

    @Override
    public Scope scope() {
        return store.scope();
    }

    @Override
    public <T> void submit(
            Lane lane,
            Duration budget,
            BiFunction<Dcs, Deadline, T> call,
            Consumer<StoreAnswer<T>> to) {
        long askedAt = scheduler.nanos();
        asked.merge(askedAt, 1, Integer::sum);
        if (since.isEmpty()) {
            since = OptionalLong.of(askedAt);
        }
        store.submit(
                lane,
                budget,
                call,
                answer -> {
                    asked.computeIfPresent(askedAt, (at, count) -> count > 1 ? count - 1 : null);
                    long now = scheduler.nanos();
                    Long previous = endedAt.put(lane, now);
                    // The first read includes the daemon's start and its first connection.
                    if (previous != null || lane != Lane.VIEW) {
                        long startedAt = previous == null ? askedAt : Math.max(askedAt, previous);
                        latency.callEnded(startedAt, now, answer.answer().isPresent());
                    }
                    if (answer.answer().isPresent()) {
                        answered(askedAt);
                    }
                    to.accept(answer);
                });
    }

    /** It lived when it heard that question: an older one is only slow. */
    private void answered(long askedAt) {
        since =
                asked.isEmpty()
                        ? OptionalLong.empty()
                        : OptionalLong.of(Math.max(asked.firstKey(), askedAt));
    }
}
