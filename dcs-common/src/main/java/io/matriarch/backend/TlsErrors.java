package io.matriarch.backend;

import java.security.GeneralSecurityException;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Tells wrong TLS settings from a handshake that the network has interrupted. */
public final class TlsErrors {
    private TlsErrors() {}

    /**
     * Whether one side has rejected the other, or the server does not speak TLS. The type of the
     * exception is not enough: a closed connection and a timeout are handshake exceptions too.
     */
    public static boolean isRejection(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof GeneralSecurityException
                    || cause instanceof SSLPeerUnverifiedException
                    || message.contains("Received fatal alert")
                    || message.contains("Unsupported or unrecognized SSL message")
                    || message.contains("not an SSL/TLS record")) {
                return true;
            }
        }
        return false;
    }
}
