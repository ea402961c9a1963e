package io.matriarch.postgres.upgrade;

import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.procedure.PatientLogin;
import io.matriarch.postgres.procedure.PrivateServer;
import io.matriarch.postgres.sql.LoginTriggers;
import io.matriarch.spi.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A {@link PrivateServer} of a major upgrade. It has the member's configuration, but runs no
 * background worker and archives nothing.
 *
 * @param forced settings of the form {@code name=value}, which override ALTER SYSTEM too
 */
record UpgradeServer(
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
    static final List<String> BINARY_UPGRADE = List.of("-b");

    private static final Duration START_LIMIT = Duration.ofMinutes(10);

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

    private PrivateServer process() {
        return new PrivateServer(tools.programs(), data, tools.directory(), PORT);
    }

    private List<String> ownSettings() throws IOException {
        List<String> all = new ArrayList<>(forced);
        Path file = tools.directory().resolve("private" + major + ".conf");
        all.add("config_file=" + settings.forPrivateServer().writeTo(file));
        all.addAll(ISOLATION);
        all.addAll(LoginTriggers.off(major));
        return all;
    }

    /** For pg_upgrade, which starts the server through a shell. */
    String options() throws IOException {
        return Stream.concat(ownSettings().stream(), process().trustSettings().stream())
                .map(setting -> "-c '" + setting.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    /** Starts the server, does the work, and stops the server. */
    void run(List<String> moreOptions, Work work) throws IOException, SQLException {
        PrivateServer server = process();
        List<String> options = new ArrayList<>(moreOptions);
        ownSettings().forEach(setting -> options.add("--" + setting));
        server.start(binDir.resolve("postgres").toString(), options, tools.programs().marker());
        Deadline deadline = Deadline.after(System::nanoTime, START_LIMIT);
        while (!server.isOpen()) {
            if (!server.isRunning() || deadline.passed()) {
                server.kill();
                throw failure("could not start the new version: ");
            }
            tools.programs().pause(Cancellation.TICK);
        }
        try {
            work.run();
            if (!server.isRunning()) {
                throw failure("the new version has exited: ");
            }
        } finally {
            server.stop();
        }
    }

    private IOException failure(String what) throws IOException {
        return new IOException(what + UpgradeTools.errorSummary(FileTree.tail(process().log())));
    }

    Map<String, String> address(String database, String user) {
        return process().address(database, user);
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
