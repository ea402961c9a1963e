package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A cluster of the new version. Its server, and the servers that pg_upgrade starts, are private.
 *
 * @param from the old major version
 * @param to the new major version
 */
record NewCluster(
        UpgradeTools tools, Path binDir, Path data, ServerProfile profile, int from, int to) {
    private static final String PORT = UpgradeServer.PORT;
    private static final int MAX_JOBS = 8;

    /** The certificates may be in the data directory, which has been moved. */
    private static final String NO_TLS = "ssl=off";

    NewCluster withoutConfiguration() {
        return new NewCluster(tools, binDir, data, profile.withoutConfiguration(), from, to);
    }

    UpgradeServer scratchServer() {
        return server("fsync=off", "shared_buffers=32MB");
    }

    private UpgradeServer server(String... forced) {
        return new UpgradeServer(
                tools,
                binDir,
                data,
                to,
                profile.superuser(),
                profile.newSettings(),
                List.of(forced));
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

    /** Runs pg_upgrade on a stopped cluster. */
    void upgrade(Path oldBinDir, Path oldData) throws IOException {
        int jobs = Math.min(MAX_JOBS, Runtime.getRuntime().availableProcessors());
        pgUpgrade(
                oldBinDir,
                oldData,
                List.of("--jobs=" + jobs, "--old-port=" + PORT, "--new-port=" + PORT),
                Map.of("PGOPTIONS", LiveServer.clientOptions(from)));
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
        UpgradeServer old =
                new UpgradeServer(
                        tools,
                        oldBinDir,
                        oldData,
                        from,
                        profile.superuser(),
                        profile.oldSettings(),
                        Stream.concat(profile.limits().stream(), Stream.of(NO_TLS)).toList());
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
                        "--old-options=" + old.options()));
        arguments.addAll(
                List.of(
                        "--new-bindir=" + binDir,
                        "--new-datadir=" + data,
                        "--new-options=" + server(NO_TLS).options()));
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
                            .append(UpgradeTools.errorSummary(FileTree.tail(file)))
                            .append(']');
                }
            }
        }
        return text.toString();
    }

    /** pg_upgrade drops these slots. They keep the WAL that the standbys need after their links. */
    void createPhysicalSlots() throws IOException, SQLException {
        UpgradeServer started = server(NO_TLS);
        started.run(
                UpgradeServer.BINARY_UPGRADE,
                () -> {
                    try (Connection server = started.connect("template1")) {
                        for (String slot : profile.physicalSlots()) {
                            Sql.column(
                                    server,
                                    "SELECT pg_catalog.pg_create_physical_replication_slot("
                                            + Sql.literal(slot)
                                            + ", true)");
                        }
                    }
                });
    }

    /** The last WAL segment that the shutdown checkpoint may reach into. */
    static String lastSegment(Map<String, String> control) {
        long size = Long.parseLong(control.get("Bytes per WAL segment"));
        long segment = (Lsn.parse(control.get("Latest checkpoint location")).bytes() + 1024) / size;
        long perLog = (1L << 32) / size;
        return "%08X%08X%08X".formatted(1, segment / perLog, segment % perLog);
    }
}
