package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.generate.Databases;
import io.matriarch.cli.generate.Databases.Database;
import io.matriarch.cli.generate.PasswordFile;
import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.postgresql.Driver;

/**
 * For each database whose connection string or password is new: logs in from this host, prints the
 * strings, and saves that of libpq.
 */
record ClientLogins(
        Console console, ClusterFiles files, ClusterDirectory directory, VirtualIpProbe address) {
    private static final int TIMEOUT_SECONDS = 30;

    void print() throws InterruptedException {
        for (Database database :
                files.cluster()
                        .section(Databases.class)
                        .map(Databases::entries)
                        .orElse(List.of())) {
            print(ConnectionString.candidates(files.cluster(), database, directory.path()));
        }
    }

    private void print(List<ConnectionString> candidates) throws InterruptedException {
        ConnectionString string = candidates.get(0);
        if (directory.recorded(string.fileName()).equals(Optional.of(string.libpq() + "\n"))
                && !files.changed().containsKey(PasswordFile.name(string.database().owner()))) {
            return;
        }
        Optional<String> failure =
                withJdbc(string)
                        .or(() -> candidates.size() > 1 ? address.failure() : Optional.empty());
        if (failure.isPresent() && candidates.size() > 1) {
            console.line(
                    "Warning: could not use %s, so the connection strings name all members: %s"
                            .formatted(string.servers().get(0), failure.get()));
            print(candidates.subList(1, candidates.size()));
            return;
        }
        directory.record(string.fileName(), string.libpq() + "\n");
        console.line("");
        console.line(
                "Connect to the database \"%s\" (the password is in %s):"
                        .formatted(string.database().name(), string.passwordFile()));
        print("libpq (also in " + string.fileName() + ")", string.libpq(), withPsql(string));
        console.line("    " + ConnectionString.LIBPQ_LIMIT);
        print("JDBC", string.jdbc(), failure);
    }

    private void print(String driver, String string, Optional<String> failure) {
        console.line(
                "  %s, %s:"
                        .formatted(
                                driver,
                                failure.map(reason -> "not verified (" + reason + ")")
                                        .orElse("login verified")));
        console.line("    " + string);
    }

    private Optional<String> withJdbc(ConnectionString string) {
        Properties login = new Properties();
        login.setProperty("password", files.passwordOf(string.database().owner()));
        login.setProperty("loginTimeout", Integer.toString(TIMEOUT_SECONDS));
        try {
            new Driver().connect(string.jdbc(), login).close();
            return Optional.empty();
        } catch (SQLException e) {
            return Optional.of(YamlText.oneLine(e.getMessage()));
        }
    }

    /** Without the operator's variables, such as PGPASSWORD, which an application does not have. */
    private static Optional<String> withPsql(ConnectionString string) throws InterruptedException {
        ProcessBuilder command =
                new ProcessBuilder("psql", "-XqAtw", "-d", string.libpq(), "-c", "")
                        .redirectOutput(Redirect.DISCARD);
        command.environment().keySet().removeIf(name -> name.startsWith("PG"));
        try {
            Process psql = command.start();
            if (!psql.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                psql.destroy();
                return Optional.of("psql has not logged in within " + TIMEOUT_SECONDS + " s");
            }
            String errors =
                    new String(psql.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
            return Optional.of(YamlText.oneLine(errors)).filter(any -> psql.exitValue() != 0);
        } catch (IOException e) {
            return Optional.of("could not run psql on this host: " + ErrorText.of(e));
        }
    }
}
