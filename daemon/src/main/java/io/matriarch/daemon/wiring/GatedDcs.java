package io.matriarch.daemon.wiring;

import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.StorePort;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Scope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Holds back the HA loop's DCS requests while the daemon makes its first read. Without the result
 * of a read, the loop observes PostgreSQL and can fence it, but starts nothing. The budget of a
 * request begins when it is passed on. Used on the HA loop's thread.
 */
final class GatedDcs implements StorePort {
    private final StorePort store;
    private final List<Runnable> held = new ArrayList<>();
    private boolean open;

    GatedDcs(StorePort store) {
        this.store = store;
    }

    void open() {
        open = true;
        held.forEach(Runnable::run);
        held.clear();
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
        if (open) {
            store.submit(lane, budget, call, to);
        } else {
            held.add(() -> store.submit(lane, budget, call, to));
        }
    }
}
