package io.matriarch.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.postgres.server.ServerLifecycle.Event;
import io.matriarch.postgres.server.ServerLifecycle.ObservedState;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerLifecycleTest {
    @TempDir Path empty;

    private ServerLifecycle running(Role role) {
        ServerLifecycle lifecycle = new ServerLifecycle(new DataDirectory(empty), false, () -> 0);
        lifecycle.reportStart(role);
        lifecycle.report(Event.STARTED);
        return lifecycle;
    }

    @ParameterizedTest
    @CsvSource({
        "PRIMARY, STOP_BEGUN STOPPED, STOPPED, DEMOTED",
        "REPLICA, STOP_BEGUN STOPPED, STOPPED, REPLICA",
        "REPLICA, RESTART_BEGUN STOP_BEGUN STOPPED, RESTARTING, REPLICA",
        "PRIMARY, RESTART_BEGUN FENCING_BEGUN STOPPED, STOPPED, DEMOTED",
        "REPLICA, PROMOTION_BEGUN FENCING_BEGUN STOPPED, STOPPED, DEMOTED",
        "REPLICA, PROMOTION_BEGUN PRIMARY_READY, RUNNING, PRIMARY",
        "REPLICA, CLONE_BEGUN DATA_REMOVED CLONE_ENDED, STOPPED, UNINITIALIZED"
    })
    void followsTheStepsOfActions(Role first, String events, MemberState state, Role role) {
        ServerLifecycle lifecycle = running(first);
        Stream.of(events.split(" ")).map(Event::valueOf).forEach(lifecycle::report);

        assertThat(lifecycle.state()).isEqualTo(state);
        assertThat(lifecycle.role()).isEqualTo(role);
    }

    @ParameterizedTest
    @CsvSource({"false, CRASHED", "true, STOPPED"})
    void anExitIsACrashExceptInMaintenanceMode(boolean paused, MemberState state) {
        ServerLifecycle lifecycle = running(Role.PRIMARY);
        lifecycle.reportObserved(lifecycle.status(), ObservedState.NOT_RUNNING, paused);

        assertThat(lifecycle.state()).isEqualTo(state);
    }

    /** Fencing would take the primary for a standby. */
    @Test
    void aSlowObservationDoesNotUndoAPromotion() {
        ServerLifecycle lifecycle = running(Role.REPLICA);
        LifecycleView.Status before = lifecycle.status();
        lifecycle.report(Event.PRIMARY_READY);

        assertThat(lifecycle.reportObserved(before, ObservedState.STANDBY, false)).isFalse();
        assertThat(lifecycle.role()).isEqualTo(Role.PRIMARY);
    }
}
