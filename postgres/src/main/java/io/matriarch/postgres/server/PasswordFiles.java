package io.matriarch.postgres.server;

import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.LosslessText;
import io.matriarch.postgres.sql.PasswordFile;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes passwords to libpq in files, so that they stay off command lines. The role's password goes
 * into {@code postgresql.pgpass}. {@code sslpassword} has no environment variable or file of its
 * own, so it goes into a connection service file beside that. Thread-safe.
 */
public final class PasswordFiles {
    private static final Logger log = LoggerFactory.getLogger(PasswordFiles.class);
    private static final String SERVICE = "matriarch_sslpassword";

    private final Supplier<Installation> installation;

    /** The password file as it was last written. */
    private Optional<Saved> saved = Optional.empty();

    private boolean restoreFailed;

    private record Saved(Path file, String content) {}

    PasswordFiles(Supplier<Installation> installation) {
        this.installation = installation;
    }

    private Path passwordFile() {
        return Path.of(installation.get().config().pgpass());
    }

    private Path serviceFile() {
        return Path.of(installation.get().config().pgpass() + ".service");
    }

    /** Saves the password, and returns the libpq keys for {@code primary_conninfo} without it. */
    public synchronized Map<String, String> forServer(Map<String, String> keys) throws IOException {
        Map<String, String> rest = withoutPassword(keys);
        if (keys.containsKey("password")) {
            rest.put("passfile", installation.get().config().pgpass());
        }
        return rest;
    }

    /**
     * Saves both passwords, and returns the libpq keys without them. The program must run with
     * {@link #environment}.
     */
    public synchronized Map<String, String> forCommandLine(Map<String, String> keys)
            throws IOException {
        Map<String, String> rest = withoutPassword(keys);
        String sslPassword = rest.remove("sslpassword");
        if (sslPassword == null) {
            return rest;
        }
        if (sslPassword.contains("\n") || !sslPassword.equals(sslPassword.stripTrailing())) {
            throw new IOException(
                    "cannot pass sslpassword to libpq: it contains a line break or ends with white"
                            + " space; encrypt the key with another password");
        }
        // A script of the operator may use services of its own.
        Path inherited =
                Optional.ofNullable(System.getenv("PGSERVICEFILE"))
                        .map(Path::of)
                        .orElse(Path.of(System.getProperty("user.home"), ".pg_service.conf"));
        String others = Files.isRegularFile(inherited) ? LosslessText.read(inherited) : "";
        write(serviceFile(), "[%s]\nsslpassword=%s\n%s".formatted(SERVICE, sslPassword, others));
        rest.put("service", SERVICE);
        return rest;
    }

    private Map<String, String> withoutPassword(Map<String, String> keys) throws IOException {
        Map<String, String> rest = new LinkedHashMap<>(keys);
        if (rest.remove("password") != null) {
            Saved next = new Saved(passwordFile(), PasswordFile.lines(keys));
            write(next.file(), next.content());
            saved = Optional.of(next);
        }
        return rest;
    }

    /**
     * The environment of a program that gets a connection string from us.
     *
     * @param keys the result of {@link #forCommandLine}; empty if the program gets none
     */
    public synchronized Map<String, String> environment(Map<String, String> keys) {
        Map<String, String> environment = new HashMap<>();
        if (!keys.isEmpty()) {
            environment.putAll(withoutOverrides(saved.isPresent()));
        }
        if (Files.exists(passwordFile())) {
            environment.put("PGPASSFILE", passwordFile().toAbsolutePath().toString());
        }
        if (keys.containsKey("service")) {
            environment.put("PGSERVICEFILE", serviceFile().toAbsolutePath().toString());
        }
        return environment;
    }

    /** The environment of the server, whose WAL receiver also uses libpq. */
    public Map<String, String> serverEnvironment() {
        return withoutOverrides(installation.get().config().replication().password().isPresent());
    }

    /**
     * Unsets the variables that would change the server or the password of our connection strings.
     * Those like PGHOST and PGUSER only fill in what is missing, and backup tools need them.
     */
    private static Map<String, String> withoutOverrides(boolean hasPassword) {
        Map<String, String> environment = new HashMap<>();
        environment.put("PGHOSTADDR", Commands.UNSET);
        environment.put("PGSERVICE", Commands.UNSET);
        environment.put("PGTARGETSESSIONATTRS", Commands.UNSET);
        if (hasPassword) {
            environment.put("PGPASSWORD", Commands.UNSET);
        }
        return environment;
    }

    /**
     * Writes the password file again if it is missing, empty, or has a mode that libpq rejects. A
     * WAL receiver reads it at each connection attempt. Other content is left alone, because two
     * members on one host may share the file.
     */
    public synchronized void restore() {
        if (saved.isEmpty()) {
            return;
        }
        Path file = saved.get().file();
        try {
            if (!isUsable(file)) {
                write(file, saved.get().content());
                log.warn("restored the password file {}, which was missing or unusable", file);
            }
            restoreFailed = false;
        } catch (IOException e) {
            if (!restoreFailed) {
                log.error("could not restore the password file {}: {}", file, ErrorText.of(e));
            }
            restoreFailed = true;
        }
    }

    private void write(Path file, String content) throws IOException {
        if (!isUsable(file) || ServerFiles.read(file).filter(content::equals).isEmpty()) {
            installation.get().files().createDirectory(file.toAbsolutePath().getParent());
            installation.get().files().writePrivate(file, content);
        }
    }

    private static boolean isUsable(Path file) throws IOException {
        return Files.isRegularFile(file)
                && Files.size(file) > 0
                && PosixFilePermissions.toString(Files.getPosixFilePermissions(file))
                        .matches("r..------");
    }
}
