package io.matriarch.cli.maintenance;

import io.matriarch.cli.terminal.CtlError;

/** Another command has changed the run since the plan was made. Nothing was written. */
public final class RunConflict extends CtlError {
    private static final long serialVersionUID = 1L;

    RunConflict() {
        super("the procedure has moved on since this plan was made; run the command again");
    }
}
