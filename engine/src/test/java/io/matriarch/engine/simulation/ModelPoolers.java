package io.matriarch.engine.simulation;

import io.matriarch.engine.port.PoolerPort;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The connection poolers, and the check P11 that a daemon never leaves them paused. The pause of a
 * killed daemon is not modeled: the other members' watchers end it.
 */
final class ModelPoolers {

    /** Longer than any wait of the rules between the pause and the stop of PostgreSQL. */
    private static final int LIMIT_SECONDS = 60;

    private static final Set<Server.Phase> SETTLED =
            EnumSet.of(Server.Phase.PRIMARY, Server.Phase.STANDBY, Server.Phase.DOWN);

    private final World world;
    private boolean configured;
    private boolean busy;

    ModelPoolers(World world) {
        this.world = world;
    }

    void configure() {
        configured = true;
    }

    /** An open transaction makes each pause time out. */
    void setBusy(boolean value) {
        busy = value;
    }

    Port portOf(Node node, DaemonLane lane) {
        return new Port(node, lane);
    }

    /** The poolers as one daemon uses them. */
    final class Port implements PoolerPort {
        private final Node node;
        private final DaemonLane lane;
        private final Set<Hold> holds = new HashSet<>();

        private Port(Node node, DaemonLane lane) {
            this.node = node;
            this.lane = lane;
        }

        @Override
        public boolean isConfigured() {
            return configured;
        }

        @Override
        public Optional<Pause> pause(boolean required, Consumer<Optional<String>> done) {
            Hold hold = new Hold();
            holds.add(hold);
            world.trace(node.name(), "pauses the poolers");
            Optional<String> failure =
                    Optional.of("open transaction").filter(any -> busy && required);
            long delay = node.noise("poolers").millis(busy ? 5_000 : 10, busy ? 8_000 : 2_000);
            lane.timer(
                    delay,
                    () -> {
                        failure.ifPresent(any -> hold.cancel());
                        hold.watch(0);
                        done.accept(failure);
                    });
            return Optional.of(hold);
        }

        void daemonExited() {
            if (!holds.isEmpty()) {
                world.violated("P11", node.name() + " exits with the poolers paused");
            }
        }

        private final class Hold implements Pause {
            @Override
            public void cancel() {
                end("resumes the poolers at once");
            }

            @Override
            public void resumeAtPrimary() {
                end("resumes the poolers at the next primary");
            }

            private void end(String what) {
                if (holds.remove(this)) {
                    world.trace(node.name(), what);
                }
            }

            /** Counts the seconds in which PostgreSQL neither stops nor starts. */
            private void watch(int seconds) {
                if (!holds.contains(this)) {
                    return;
                }
                if (seconds > LIMIT_SECONDS) {
                    world.violated("P11", node.name() + " leaves the poolers paused");
                }
                boolean idle =
                        SETTLED.contains(node.server().phase()) && !node.server().hang().isOn();
                lane.after(Duration.ofSeconds(1), () -> watch(idle ? seconds + 1 : seconds));
            }
        }
    }
}
