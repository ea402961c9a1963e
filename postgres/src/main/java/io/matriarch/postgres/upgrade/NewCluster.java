package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.server.ServerFiles;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster of the new version that no client can reach. Its server, and the servers that
 * pg_upgrade starts, listen only on a socket in the private working directory. They ignore the
 * member's configuration files, so they neither archive WAL nor wait for a standby.
 */
final class NewCluster {
    /** Only names the socket file. */
    private static final String PORT = "50432";

    private static final int MAX_JOBS = 8;

    private final UpgradeTools tools;
    private final Path binDir;
    private final Path data;
    private final ServerProfile profile;

    /** Runs SQL on the new cluster. */
    interface Session {
        void run(Connection server) throws SQLException;
    }

    NewCluster(UpgradeTools tools, Path binDir, Path data, ServerProfile profile) {
        this.tools = tools;
        this.binDir = binDir;
        this.data = data;
        this.profile = profile;
    }

    /** The longest path that the servers need. */
    static Path socketIn(Path directory) {
        return directory.resolve(".s.PGSQL." + PORT);
    }

    /** pg_upgrade syncs the directory when it is done. */
    void initdb() throws IOException {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--pgdata=" + data,
                                "--username=" + profile.superuser(),
                                "--auth=reject",
                                "--no-sync"));
        arguments.addAll(profile.initdbOptions());
        tools.run(binDir.resolve("initdb"), arguments, Map.of());
    }

    /** Options for a shell, as pg_ctl passes them on. They override ALTER SYSTEM, too. */
    private String serverOptions() throws IOException {
        Path config = Files.write(tools.directory().resolve("private.conf"), profile.libraries());
        Path hba =
                Files.writeString(
                        tools.directory().resolve("private_hba.conf"), "local all all trust\n");
        Path ident = Files.writeString(tools.directory().resolve("private_ident.conf"), "");
        List<String> settings = new ArrayList<>(profile.limits());
        settings.addAll(List.of("config_file=" + config, "hba_file=" + hba, "ident_file=" + ident));
        settings.addAll(
                List.of(
                        // A subscription or an extension would write what the standbys never get.
                        "max_worker_processes=0",
                        "ssl=off",
                        "archive_mode=off",
                        "logging_collector=off",
                        "synchronous_standby_names="));
        return settings.stream()
                .map(setting -> "-c '" + setting + "'")
                .collect(Collectors.joining(" "));
    }

    /** Starts the server in binary upgrade mode, where nothing writes to the linked files. */
    private void start(String moreOptions) throws IOException {
        Path serverLog = tools.directory().resolve("private.log");
        Files.deleteIfExists(serverLog);
        String options =
                serverOptions()
                        + " -b -p "
                        + PORT
                        + " -h '' -k '"
                        + tools.directory()
                        + "'"
                        + moreOptions;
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
                            + UpgradeTools.lastLines(ServerFiles.read(serverLog).orElse("")));
        }
    }

    private void stop() throws IOException {
        tools.run(
                binDir.resolve("pg_ctl"),
                "stop",
                "--wait",
                "--timeout=600",
                "--mode=fast",
                "-D",
                data.toString());
    }

    /** Fails if the new version cannot start with these authentication rules. */
    void tryHbaFile(Path file) throws IOException {
        start(" -c 'hba_file=" + file.toString().replace("'", "'\\''") + "'");
        stop();
    }

    void withServer(Session session) throws IOException, SQLException {
        start("");
        Map<String, String> keys =
                Map.of(
                        "host",
                        tools.directory().toString(),
                        "port",
                        PORT,
                        "dbname",
                        "template1",
                        "user",
                        profile.superuser());
        try (Connection server = Sql.unhurried(keys)) {
            session.run(server);
        } finally {
            stop();
        }
    }

    /** Runs pg_upgrade on a stopped cluster. */
    void upgrade(Path oldBinDir, Path oldData) throws IOException {
        int jobs = Math.min(MAX_JOBS, Runtime.getRuntime().availableProcessors());
        pgUpgrade(
                oldBinDir,
                oldData,
                List.of("--jobs=" + jobs, "--old-port=" + PORT, "--new-port=" + PORT),
                Map.of());
    }

    /** Runs {@code pg_upgrade --check} on a running server. */
    void check(Path oldBinDir, Path oldData, int port, Map<String, String> environment)
            throws IOException {
        String newPort = PORT.equals(Integer.toString(port)) ? "50433" : PORT;
        pgUpgrade(
                oldBinDir,
                oldData,
                List.of("--check", "--old-port=" + port, "--new-port=" + newPort),
                environment);
    }

    private void pgUpgrade(
            Path oldBinDir, Path oldData, List<String> more, Map<String, String> environment)
            throws IOException {
        String options = serverOptions();
        List<String> arguments = new ArrayList<>(more);
        arguments.addAll(
                List.of(
                        "--link",
                        "--username=" + profile.superuser(),
                        "--socketdir=" + tools.directory()));
        arguments.addAll(
                List.of(
                        "--old-bindir=" + oldBinDir,
                        "--old-datadir=" + oldData,
                        "--old-options=" + options));
        arguments.addAll(
                List.of(
                        "--new-bindir=" + binDir,
                        "--new-datadir=" + data,
                        "--new-options=" + options));
        try {
            tools.run(binDir.resolve("pg_upgrade"), arguments, environment);
        } catch (IOException e) {
            throw new IOException(withReports(e.getMessage()), e);
        }
    }

    /** pg_upgrade refers to files for the details, and those files are deleted afterwards. */
    private String withReports(String message) throws IOException {
        StringBuilder text = new StringBuilder(message);
        List<Path> directories = new ArrayList<>(List.of(tools.directory()));
        for (Path run : FileTree.entries(data.resolve("pg_upgrade_output.d"))) {
            directories.addAll(List.of(run, run.resolve("log")));
        }
        for (Path directory : directories) {
            for (Path file : FileTree.entries(directory)) {
                if (Files.isRegularFile(file) && message.contains(FileTree.name(file))) {
                    text.append(" [")
                            .append(FileTree.name(file))
                            .append(": ")
                            .append(UpgradeTools.lastLines(tail(file)))
                            .append(']');
                }
            }
        }
        return text.toString();
    }

    private static String tail(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Math.max(0, Files.size(file) - 4096));
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** pg_upgrade drops these slots. They keep the WAL that the standbys need after their links. */
    void createPhysicalSlots() throws IOException, SQLException {
        withServer(
                server -> {
                    for (String slot : profile.physicalSlots()) {
                        ServerProfile.column(
                                server,
                                "SELECT pg_catalog.pg_create_physical_replication_slot("
                                        + Sql.literal(slot)
                                        + ", true)");
                    }
                });
    }

    /**
     * The WAL segment of the shutdown checkpoint, and the next one if the record may cross over.
     */
    Set<String> checkpointSegments() throws IOException {
        Map<String, String> control = tools.controlData(binDir, data);
        long size = Long.parseLong(control.get("Bytes per WAL segment"));
        long start = Lsn.parse(control.get("Latest checkpoint location")).bytes();
        long perLog = (1L << 32) / size;
        return Stream.of(start / size, (start + 1024) / size)
                .map(segment -> "%08X%08X%08X".formatted(1, segment / perLog, segment % perLog))
                .collect(Collectors.toSet());
    }
}
