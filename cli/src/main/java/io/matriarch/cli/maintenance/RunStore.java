package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.codec.ClusterStore;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Guard;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** The maintenance run in the config key. Every write is conditional. Thread-safe. */
final class RunStore {
    static final String NO_CONFIG =
            "the config key in the DCS is missing or unreadable, so the progress cannot be stored";

    /** Long enough for the DCS to elect a new leader of its own. */
    static final Duration RETRY_LIMIT = Duration.ofSeconds(30);

    private final ClusterStore store;
    private final Surroundings.Nap nap;

    RunStore(CtlSession session, Surroundings.Nap nap) {
        this.store = session.store();
        this.nap = nap;
    }

    Optional<MaintenanceRun> read() {
        return MaintenanceRunCodec.read(store.read());
    }

    /**
     * Changes the run, and retries after a conflict or a short DCS outage.
     *
     * @param change may be applied to its own result, after a write with an unknown outcome
     */
    void update(UnaryOperator<Optional<MaintenanceRun>> change) throws InterruptedException {
        retry(() -> tryUpdate(change));
    }

    /**
     * Gives the daemons an order.
     *
     * @param expected the run from which the order was planned; only its status may have changed
     */
    void replace(Optional<MaintenanceRun> expected, Directive.Write order)
            throws InterruptedException {
        retry(
                () -> {
                    ClusterView view = store.read();
                    Optional<MaintenanceRun> stored = MaintenanceRunCodec.read(view);
                    if (!stored.map(MaintenanceRun::data)
                            .equals(expected.map(MaintenanceRun::data))) {
                        // An earlier attempt may have had an unknown outcome. The caller sees what
                        // the run does.
                        if (stored.map(MaintenanceRun::revision)
                                .equals(order.run().map(MaintenanceRun::revision))) {
                            return true;
                        }
                        throw new RunConflict();
                    }
                    Map<String, Object> config =
                            hasNoCluster(view)
                                    ? Map.of()
                                    : view.config().orElseThrow(() -> new CtlError(NO_CONFIG));
                    return store.replaceConfig(view, order.applyTo(config));
                });
    }

    private void retry(BooleanSupplier attempt) throws InterruptedException {
        Poller poller = new Poller(nap, RETRY_LIMIT);
        while (true) {
            try {
                if (attempt.getAsBoolean()) {
                    return;
                }
                if (!poller.next()) {
                    throw new CtlError(
                            "could not store the progress: the dynamic configuration keeps"
                                    + " changing");
                }
            } catch (DcsException.NotApplied | DcsException.OutcomeUnknown e) {
                if (!poller.next()) {
                    throw e;
                }
            }
        }
    }

    /** One attempt. Returns false if another client changed the config key in between. */
    boolean tryUpdate(UnaryOperator<Optional<MaintenanceRun>> change) {
        ClusterView view = store.read();
        Optional<MaintenanceRun> before = MaintenanceRunCodec.read(view);
        Optional<MaintenanceRun> after = change.apply(before);
        if (after.equals(before)) {
            return true;
        }
        // A new key with only the run in it would reset every setting to its default.
        Map<String, Object> config = view.config().orElseThrow(() -> new CtlError(NO_CONFIG));
        Guard guard = Guard.version(view.configVersion().orElseThrow());
        return store.config(MaintenanceRunCodec.write(config, after), guard).isApplied();
    }

    static boolean hasNoCluster(ClusterView view) {
        return view.configVersion().isEmpty() && view.initialize().isEmpty();
    }
}
