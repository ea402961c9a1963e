package io.matriarch.engine.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertPathBuilderException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;

/** A request got no response. The message names the address and the reason. */
public final class NoResponseException extends Exception {
    private static final long serialVersionUID = 1L;

    /**
     * @param cause null if no request was sent
     */
    public NoResponseException(String message, Throwable cause) {
        super(message, cause);
    }

    static NoResponseException of(ApiAddress address, Throwable failure, Duration timeout) {
        Throwable cause = unwrap(failure);
        return new NoResponseException(
                address + " is not reachable: " + reason(cause, timeout), cause);
    }

    /** Whether an established connection has ended, as opposed to a timeout or a failed connect. */
    static boolean isClosedConnection(Throwable failure) {
        Throwable cause = unwrap(failure);
        return cause instanceof IOException
                && !(cause instanceof HttpTimeoutException)
                && mayHaveArrived(cause);
    }

    /** Whether the server's certificate is not from a trusted CA, so nothing was sent. */
    static boolean isUntrustedServer(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(CertPathBuilderException.class::isInstance);
    }

    private static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    private static String reason(Throwable cause, Duration timeout) {
        if (cause instanceof TimeoutException || cause instanceof HttpTimeoutException) {
            return "no response within " + timeout.toMillis() + " ms";
        }
        if (cause instanceof UnknownHostException
                || cause.getCause() instanceof UnresolvedAddressException) {
            return "could not resolve the host name";
        }
        if (isUntrustedServer(cause)) {
            return "its certificate was not issued by a trusted CA; check ctl.cacert";
        }
        return cause instanceof ConnectException
                ? "connection refused"
                : Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
    }

    /** Whether the member may have received the request, and may be carrying it out. */
    public boolean mayHaveArrived() {
        return mayHaveArrived(getCause());
    }

    private static boolean mayHaveArrived(Throwable cause) {
        return !(cause == null
                || cause instanceof ConnectException
                || cause instanceof HttpConnectTimeoutException
                || cause instanceof UnresolvedAddressException
                || cause instanceof UnknownHostException
                || cause instanceof SSLHandshakeException
                || cause instanceof URISyntaxException);
    }
}
