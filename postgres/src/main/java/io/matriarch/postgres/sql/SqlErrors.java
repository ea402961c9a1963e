package io.matriarch.postgres.sql;

import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** Classifies and describes errors, whatever the language of the server's messages. */
public final class SqlErrors {
    private static final String INVALID_AUTHORIZATION_CLASS = "28";

    private static final Set<String> OTHER_REJECTIONS =
            Set.of(
                    "08004", // The driver lacks what the server demands, such as a password.
                    "3D000", // The database does not exist.
                    "42501", // The role lacks the REPLICATION attribute or the CONNECT privilege.
                    "55000"); // The database does not allow connections.

    private SqlErrors() {}

    /** Whether a connection attempt failed because of credentials, certificates or access rules. */
    public static boolean loginRejected(SQLException failure) {
        String state = failure.getSQLState();
        if (state == null) {
            return ofEachHost(failure).anyMatch(SqlErrors::loginRejected);
        }
        return state.startsWith(INVALID_AUTHORIZATION_CLASS)
                || OTHER_REJECTIONS.contains(state)
                || isTlsFailure(failure.getCause());
    }

    /** Whether a login has failed because the server is broken, and not because it is busy. */
    public static boolean loginBroken(SQLException failure) {
        return isServerFault(failure)
                && !loginRejected(failure)
                && !Sql.tooManyConnections(failure);
    }

    /**
     * Whether the server has sent this error, and not for a timeout, its startup or its shutdown.
     */
    public static boolean isServerFault(SQLException failure) {
        return fromServer(failure) && !String.valueOf(failure.getSQLState()).startsWith("57");
    }

    /** Whether the connection was refused or has ended, as it does when the server stops. */
    public static boolean isDisconnect(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        return state.startsWith("57P") || state.startsWith("08") && !loginRejected(failure);
    }

    /** A TLS error also wraps a timeout or a lost connection. */
    private static boolean isTlsFailure(Throwable cause) {
        return cause instanceof SSLException && !(cause.getCause() instanceof IOException);
    }

    /** The server's message with its detail and hint, or else the driver's message, in one line. */
    public static String text(SQLException failure) {
        List<String> parts = new ArrayList<>();
        Optional<ServerErrorMessage> server = serverMessage(failure);
        if (server.isPresent()) {
            parts.add(server.get().getMessage());
            Optional.ofNullable(server.get().getDetail()).ifPresent(parts::add);
            Optional.ofNullable(server.get().getHint()).ifPresent(parts::add);
        } else {
            // For a network error, the driver says only "The connection attempt failed."
            parts.add(
                    ErrorText.of(
                            failure.getCause() instanceof IOException cause ? cause : failure));
            ofEachHost(failure).map(SqlErrors::text).forEach(parts::add);
        }
        return oneLine(parts.stream().distinct().collect(Collectors.joining("; ")));
    }

    /** Whether the server has sent this error, rather than the driver. */
    public static boolean fromServer(SQLException failure) {
        return serverMessage(failure).isPresent();
    }

    /** Whether the error has a CONTEXT line, as one that a function has raised. */
    static boolean hasContext(SQLException failure) {
        return serverMessage(failure).map(ServerErrorMessage::getWhere).isPresent();
    }

    private static Optional<ServerErrorMessage> serverMessage(SQLException failure) {
        return failure instanceof PSQLException error
                ? Optional.ofNullable(error.getServerErrorMessage())
                : Optional.empty();
    }

    /** Replaces line breaks and other control characters by spaces. */
    public static String oneLine(String text) {
        return text.replaceAll("[\\s\\p{Cc}]+", " ").strip();
    }

    /** {@link Sql#replication} attaches these if it has tried several hosts. */
    private static Stream<SQLException> ofEachHost(SQLException failure) {
        return Arrays.stream(failure.getSuppressed())
                .filter(SQLException.class::isInstance)
                .map(SQLException.class::cast);
    }
}
