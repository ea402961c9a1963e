package io.matriarch.cli.flow;

import io.matriarch.engine.tls.LibpqTls;
import java.util.Optional;
import java.util.Properties;
import org.postgresql.ssl.LibPQFactory;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLState;

/** Reads the client keys that libpq reads. Public only because the driver creates it by name. */
public final class ClientKeyFactory extends LibPQFactory {
    private Optional<String> unreadableKey = Optional.empty();

    public ClientKeyFactory(Properties properties) throws PSQLException {
        super(properties);
        try {
            LibpqTls.socketFactory(properties).ifPresent(withKey -> factory = withKey);
        } catch (IllegalArgumentException e) {
            // The server may need no certificate, or the driver may prompt for the password.
            unreadableKey = Optional.of(e.getMessage());
        }
    }

    @Override
    public void throwKeyManagerException() throws PSQLException {
        try {
            super.throwKeyManagerException();
        } catch (PSQLException e) {
            throw new PSQLException(
                    unreadableKey.orElse(e.getMessage()), PSQLState.CONNECTION_FAILURE, e);
        }
    }
}
