package io.matriarch.postgres;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.bootstrap.Adoption;
import io.matriarch.postgres.bootstrap.Bootstrapper;
import io.matriarch.postgres.bootstrap.OutsideServer;
import io.matriarch.postgres.lifecycle.Starter;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.util.Optional;

/** The first action on a data directory: a bootstrap, or the adoption of an existing server. */
record SetupActions(
        OutsideServer outside,
        Adoption adoption,
        Bootstrapper bootstrapper,
        Starter starter,
        Callbacks callbacks) {

    ActionResult bootstrap(Cancellation cancellation) {
        ActionResult result =
                adoption.claim()
                        .map(starter::failed)
                        .orElseGet(() -> bootstrapper.bootstrap(cancellation));
        if (result.succeeded()) {
            callbacks.call(Callbacks.Event.ON_START, Role.PRIMARY);
        }
        return result;
    }

    /**
     * The first action that would start an unmanaged server adopts it.
     *
     * @return how the action has ended, if nothing more is to be done for it
     */
    Optional<ActionResult> adoptFor(PostgresAction action, Cancellation cancellation) {
        boolean runs = outside.runs();
        boolean starts =
                action instanceof PostgresAction.StartPrimary
                        || action instanceof PostgresAction.StartStandby
                        || action instanceof PostgresAction.CrashRecovery;
        if (!starts) {
            return runs
                    ? Optional.of(new ActionResult.Failed(outside.leftAlone()))
                    : Optional.empty();
        }
        try {
            Optional<String> refusal = adoption.adopt(cancellation);
            if (refusal.isPresent()) {
                return Optional.of(starter.failed(refusal.get()));
            }
            return runs ? Optional.of(new ActionResult.Succeeded()) : Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    starter.failed(
                            "could not take over the existing PostgreSQL server: "
                                    + ErrorText.of(e)));
        }
    }
}
