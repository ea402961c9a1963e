package io.matriarch.spi;

import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** Describes an exception in a message that an operator reads. */
public final class ErrorText {
    private ErrorText() {}

    /**
     * Returns the reason for a failure, to follow {@code could not ...: }. The name of an exception
     * class is used only if neither the exception nor any of its causes has a message.
     */
    public static String of(Throwable failure) {
        String fallback = failure.getClass().getSimpleName();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            Optional<String> reason = reason(cause);
            if (reason.isPresent()) {
                return reason.get();
            }
            // These often have no message, but a cause may still have one.
            if (cause instanceof ConnectException) {
                fallback = "could not connect";
            } else if (cause instanceof TimeoutException) {
                fallback = "timed out";
            } else if (cause instanceof InterruptedException) {
                fallback = "interrupted";
            }
        }
        return fallback;
    }

    private static Optional<String> reason(Throwable failure) {
        if (failure instanceof FileSystemException file && file.getReason() == null) {
            return Optional.of(file.getMessage() + ": " + systemError(file));
        }
        if (failure instanceof CharacterCodingException) {
            return Optional.of("the text is not valid UTF-8");
        }
        if (failure instanceof UnresolvedAddressException) {
            return Optional.of("could not resolve host name");
        }
        // A wrapper without a message of its own repeats its cause, class name included.
        String inherited = String.valueOf(failure.getCause());
        String prefix =
                failure instanceof UnknownHostException ? "could not resolve host name " : "";
        return Optional.ofNullable(failure.getMessage())
                .filter(message -> !message.isBlank() && !message.equals(inherited))
                .map(prefix::concat);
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
