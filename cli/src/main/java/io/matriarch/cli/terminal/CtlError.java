package io.matriarch.cli.terminal;

import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.spi.DcsException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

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
        return "Unexpected failure: " + message(thrown) + "; use --debug to see the stack trace";
    }

    /** Why a file operation failed, without the path that most of these exceptions repeat. */
    public static String reason(IOException thrown) {
        if (thrown instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        return thrown instanceof AccessDeniedException ? "permission denied" : message(thrown);
    }

    /** The exception's type is the only information left if it has no message. */
    private static String message(Exception thrown) {
        return Objects.requireNonNullElse(thrown.getMessage(), thrown.getClass().getSimpleName());
    }
}
