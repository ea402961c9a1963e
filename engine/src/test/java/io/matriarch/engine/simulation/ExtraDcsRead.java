package io.matriarch.engine.simulation;

import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.StorePort;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Scope;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** A harmless change of the engine: each member reads the DCS once more per HA loop cycle. */
final class ExtraDcsRead implements Cluster.Wrapping {
    private long reads;

    long reads() {
        return reads;
    }

    @Override
    public StorePort store(Node node, StorePort port) {
        return new StorePort() {
            private long nextAt = Long.MIN_VALUE;

            @Override
            public DcsTraits traits() {
                return port.traits();
            }

            @Override
            public Scope scope() {
                return port.scope();
            }

            @Override
            public <T> void submit(
                    Lane lane,
                    Duration budget,
                    BiFunction<Dcs, Deadline, T> call,
                    Consumer<StoreAnswer<T>> to) {
                long now = node.lane().map(DaemonLane::nanos).orElse(Long.MIN_VALUE);
                if (lane == Lane.VIEW && now >= nextAt) {
                    nextAt = now + node.setting("loop_wait") * 9 / 10;
                    port.submit(lane, budget, (dcs, by) -> dcs.read(scope(), by), any -> reads++);
                }
                port.submit(lane, budget, call, to);
            }
        };
    }
}
