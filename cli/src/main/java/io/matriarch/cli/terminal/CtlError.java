package io.matriarch.cli.terminal;

import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.ErrorText;

/** Ends the command: {@code Error: message} and exit code 1. The message is one sentence. */
public class CtlError extends RuntimeException {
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
            return "The DCS did not respond, so the change may or may not have been applied: "
                    + thrown.getMessage();
        }
        if (thrown instanceof DcsException.NotApplied) {
            return "The DCS is unavailable: "
                    + thrown.getMessage()
                    + "; check that it is running and that its address in the"
                    + " configuration is correct";
        }
        if (thrown instanceof DcsException) {
            return thrown.getMessage();
        }
        return "Unexpected failure: "
                + ErrorText.of(thrown)
                + "; use --debug to see the stack trace";
    }
}
