package io.matriarch.postgres.server;

import io.matriarch.engine.port.ActionResult;

/** Turns the result of an action into text for the log. */
public final class ActionResults {
    private ActionResults() {}

    /** Returns the reason that the result carries, or a short phrase if it has none. */
    public static String describe(ActionResult result) {
        if (result instanceof ActionResult.Failed failed) {
            return failed.reason();
        }
        if (result instanceof ActionResult.PrePromoteFailed failed) {
            return failed.reason();
        }
        if (result instanceof ActionResult.NotYet notYet) {
            return notYet.reason();
        }
        if (result instanceof ActionResult.Behind behind) {
            return behind.reason();
        }
        if (result instanceof ActionResult.Divergence divergence) {
            return divergence.rewindNeeded() ? "a rewind is needed" : "no rewind is needed";
        }
        if (result instanceof ActionResult.StillStarting) {
            return "PostgreSQL is still starting";
        }
        return result.succeeded() ? "succeeded" : "canceled";
    }
}
