package io.matriarch.cli.terminal;

import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.spi.DcsException;

/** Ends the command: {@code Error: message} and exit code 1. The message is one sentence. */
public final class CtlError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CtlError(String message) {
        super(message);
    }

    public CtlError(String message, Throwable cause) {
        super(message, cause);
    }

    /** One sentence for the operator. */
    public static String sentence(Exception thrown) {
        if (thrown instanceof CtlError || thrown instanceof ConfigException) {
            return thrown.getMessage();
        }
        if (thrown instanceof DcsException.OutcomeUnknown) {
            return "The store did not answer, so the change may or may not be there: "
                    + thrown.getMessage();
        }
        if (thrown instanceof DcsException.NotApplied) {
            return "The store gave no answer: "
                    + thrown.getMessage()
                    + "; check that it runs and that its address in the configuration is right";
        }
        if (thrown instanceof DcsException) {
            return thrown.getMessage();
        }
        return "Unexpected " + thrown + "; --debug shows the trace";
    }
}
