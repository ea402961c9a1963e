package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.PoolerPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class PoolerSlotTest implements PoolerPort, PoolerPort.Pause {

    private final List<Consumer<Optional<String>>> pauses = new ArrayList<>();
    private final List<String> calls = new ArrayList<>();

    @Override
    public boolean isConfigured() {
        return true;
    }

    @Override
    public Optional<Pause> pause(boolean required, Consumer<Optional<String>> done) {
        pauses.add(done);
        return Optional.of(this);
    }

    @Override
    public void cancel() {
        calls.add("cancel");
    }

    @Override
    public void resumeAtPrimary() {
        calls.add("resume");
    }

    @Test
    void theResultOfACancelledPauseIsNotTakenForThatOfTheNext() {
        PoolerSlot slot = new PoolerSlot(failure -> calls.add(failure.orElse("paused")));
        slot.use(this);

        slot.pause(true);
        slot.resume(false);
        slot.pause(false);
        pauses.get(0).accept(Optional.of("late"));
        pauses.get(1).accept(Optional.empty());
        slot.resume(true);

        assertThat(calls).containsExactly("cancel", "paused", "resume");
    }
}
