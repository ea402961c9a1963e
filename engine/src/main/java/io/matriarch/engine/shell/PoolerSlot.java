package io.matriarch.engine.shell;

import io.matriarch.engine.port.PoolerPort;
import java.util.Optional;
import java.util.function.Consumer;

/** Holds the running pause of the poolers. The result of a pause that has ended is dropped. */
final class PoolerSlot {

    private final Consumer<Optional<String>> onPaused;

    private Optional<PoolerPort> port = Optional.empty();
    private Optional<PoolerPort.Pause> running = Optional.empty();
    private long generation;

    /**
     * @param onPaused receives the reason if the pause has failed
     */
    PoolerSlot(Consumer<Optional<String>> onPaused) {
        this.onPaused = onPaused;
    }

    void use(PoolerPort poolers) {
        port = Optional.of(poolers);
    }

    boolean isConfigured() {
        return port.filter(PoolerPort::isConfigured).isPresent();
    }

    void pause(boolean required) {
        long mine = ++generation;
        Consumer<Optional<String>> done =
                failure -> {
                    if (mine == generation) {
                        onPaused.accept(failure);
                    }
                };
        running = port.orElseThrow().pause(required, done);
        if (running.isEmpty()) {
            // A reload has just removed the poolers.
            done.accept(Optional.empty());
        }
    }

    void resume(boolean atPrimary) {
        generation++;
        running.ifPresent(atPrimary ? PoolerPort.Pause::resumeAtPrimary : PoolerPort.Pause::cancel);
        running = Optional.empty();
    }
}
