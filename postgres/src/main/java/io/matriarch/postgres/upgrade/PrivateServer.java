package io.matriarch.postgres.upgrade;

import io.matriarch.postgres.procedure.LoginTriggers;
import io.matriarch.postgres.procedure.PatientLogin;
import io.matriarch.postgres.server.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A server that no client can reach: it listens only on a socket in the private working directory.
 * It has the member's configuration, but runs no background worker and archives nothing.
 *
 * @param forced settings of the form {@code name=value}, which override ALTER SYSTEM too
 */
record PrivateServer(
        UpgradeTools tools,
        Path binDir,
        Path data,
        int major,
        String superuser,
        ServerSettings settings,
        List<String> forced) {
    /** Only names the socket file. */
    static final String PORT = "50432";

    /** Starts the server in binary upgrade mode, as pg_upgrade does. */
    static final String BINARY_UPGRADE = "-b";

    private static final List<String> ISOLATION =
            List.of(
                    "max_worker_processes=0",
                    "autovacuum=off",
                    "archive_mode=off",
                    "logging_collector=off",
                    "synchronous_standby_names=");

    /** What is done while the server runs. */
    interface Work {
        void run() throws IOException, SQLException;
    }

    /** The longest path that the server needs. */
    static Path socketIn(Path directory) {
        return directory.resolve(".s.PGSQL." + PORT);
    }

    /** A setting as an option for a shell, to which pg_ctl passes it. */
    static String option(String setting) {
        return "-c '" + setting.replace("'", "'\\''") + "'";
    }

    String options() throws IOException {
        Path directory = tools.directory();
        List<String> all = new ArrayList<>(forced);
        all.add(
                "config_file="
                        + Files.write(
                                directory.resolve("private" + major + ".conf"),
                                settings.forPrivateServer().lines()));
        all.add(
                "hba_file="
                        + Files.writeString(
                                directory.resolve("private_hba.conf"), "local all all trust\n"));
        all.add("ident_file=" + Files.writeString(directory.resolve("private_ident.conf"), ""));
        all.addAll(ISOLATION);
        all.addAll(LoginTriggers.off(major));
        return all.stream().map(PrivateServer::option).collect(Collectors.joining(" "));
    }

    /** Starts the server, does the work, and stops the server. */
    void run(String moreOptions, Work work) throws IOException, SQLException {
        Path serverLog = tools.directory().resolve("private.log");
        Files.deleteIfExists(serverLog);
        String options =
                options() + " -p " + PORT + " -h '' -k '" + tools.directory() + "' " + moreOptions;
        List<String> start =
                List.of(
                        "start",
                        "--wait",
                        "--timeout=600",
                        "-D",
                        data.toString(),
                        "-l",
                        serverLog.toString(),
                        "-o",
                        options);
        if (!tools.attempt(binDir.resolve("pg_ctl"), start, Map.of()).ok()) {
            throw new IOException(
                    "could not start the new version: "
                            + UpgradeTools.errorSummary(ServerFiles.read(serverLog).orElse("")));
        }
        try {
            work.run();
        } finally {
            tools.run(
                    binDir.resolve("pg_ctl"),
                    "stop",
                    "--wait",
                    "--timeout=600",
                    "--mode=fast",
                    "-D",
                    data.toString());
        }
    }

    Map<String, String> address(String database, String user) {
        return Map.of(
                "host",
                tools.directory().toString(),
                "port",
                PORT,
                "dbname",
                database,
                "user",
                user);
    }

    Connection connect(String database, String user) throws SQLException {
        // Only a superuser may override ALTER DATABASE here.
        return PatientLogin.connect(
                address(database, user),
                user.equals(superuser) ? LoginTriggers.off(major) : List.of());
    }

    Connection connect(String database) throws SQLException {
        return connect(database, superuser);
    }
}
