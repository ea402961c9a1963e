package io.matriarch.postgres.os;

import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.concurrent.TimeoutException;

/** Turns exceptions into text for messages that an operator reads. */
public final class Failures {
    private Failures() {}

    /**
     * Returns the reason for a failure. The name of the exception's class is the last resort, for
     * an unknown exception with neither a message nor a cause.
     */
    public static String reason(Throwable failure) {
        if (failure instanceof FileSystemException file && file.getReason() == null) {
            return file.getMessage() + ": " + systemError(file);
        }
        if (failure instanceof CharacterCodingException) {
            return "the text is not valid UTF-8";
        }
        String message = failure.getMessage();
        Throwable cause = failure.getCause();
        // A wrapper without a message of its own repeats its cause, class name included.
        if (message != null && !message.isBlank() && !message.equals(String.valueOf(cause))) {
            return message;
        }
        if (cause != null) {
            return reason(cause);
        }
        return failure instanceof TimeoutException
                ? "timed out"
                : failure.getClass().getSimpleName();
    }

    /** For these errors the JDK drops the system's text and reports only the path. */
    private static String systemError(FileSystemException failure) {
        if (failure instanceof NoSuchFileException) {
            return "No such file or directory";
        }
        if (failure instanceof AccessDeniedException) {
            return "Permission denied";
        }
        if (failure instanceof FileAlreadyExistsException) {
            return "File exists";
        }
        if (failure instanceof DirectoryNotEmptyException) {
            return "Directory not empty";
        }
        return failure instanceof NotDirectoryException ? "Not a directory" : "File system error";
    }
}
