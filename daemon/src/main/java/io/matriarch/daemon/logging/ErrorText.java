package io.matriarch.daemon.logging;

import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeoutException;

/** Describes an exception for a log line, without Java class names where it can. */
public final class ErrorText {
    private ErrorText() {}

    /** Returns the reason for a failure, to follow {@code could not ...: }. */
    public static String of(Throwable error) {
        Throwable cause = error.getCause();
        String message = error.getMessage();
        // A wrapper without a message of its own has its cause's toString() as the message.
        if (cause != null && (message == null || message.equals(cause.toString()))) {
            return of(cause);
        }
        if (error instanceof FileSystemException failure && failure.getReason() == null) {
            return reason(failure) + " (" + message + ")";
        }
        if (message != null) {
            return message;
        }
        return error instanceof TimeoutException ? "timed out" : error.getClass().getSimpleName();
    }

    /** For these errors Java's message is only the path. */
    private static String reason(FileSystemException failure) {
        if (failure instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        return failure instanceof FileAlreadyExistsException ? "file exists" : "file system error";
    }
}
