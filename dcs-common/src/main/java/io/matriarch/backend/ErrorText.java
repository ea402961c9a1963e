package io.matriarch.backend;

import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** Formats exceptions and lists for messages that an operator reads. */
public final class ErrorText {
    private ErrorText() {}

    /**
     * Returns the reason for a failure. The name of an exception class is used only if neither the
     * exception nor any of its causes has a message.
     */
    public static String of(Throwable failure) {
        String fallback = failure.getClass().getSimpleName();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            Optional<String> reason = reason(cause);
            if (reason.isPresent()) {
                return reason.get();
            }
            // The JDK's HTTP client throws this without a message; a cause may still have one.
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

    /** Joins addresses, paths or names with commas. */
    public static String list(Collection<?> items) {
        return items.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private static Optional<String> reason(Throwable failure) {
        if (failure instanceof NoSuchFileException missing) {
            return Optional.of("file \"" + missing.getFile() + "\" does not exist");
        }
        if (failure instanceof AccessDeniedException denied) {
            return Optional.of("permission denied for \"" + denied.getFile() + "\"");
        }
        if (failure instanceof FileAlreadyExistsException exists) {
            return Optional.of("file \"" + exists.getFile() + "\" already exists");
        }
        if (failure instanceof UnresolvedAddressException) {
            return Optional.of("could not resolve host name");
        }
        // A wrapper without a message of its own repeats its cause, class name included.
        String inherited = String.valueOf(failure.getCause());
        return Optional.ofNullable(failure.getMessage())
                .filter(message -> !message.isBlank() && !message.equals(inherited))
                .map(
                        message ->
                                failure instanceof UnknownHostException
                                        ? "could not resolve host name " + message
                                        : message);
    }
}
