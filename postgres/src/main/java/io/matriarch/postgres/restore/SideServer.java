package io.matriarch.postgres.restore;

import io.matriarch.engine.restore.DataSet;
import io.matriarch.postgres.conf.ConfigLine;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.os.ShellWords;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.procedure.LoginTriggers;
import io.matriarch.postgres.procedure.PatientLogin;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * PostgreSQL on a data set that is not in service. It listens only on a socket in a private
 * directory, archives nothing, and outlives the daemon. It runs as a standby without a primary, so
 * no version promotes it at the end of the WAL.
 */
record SideServer(RestoreDirectory directory, RestorePrograms programs, DataSet set) {
    /** Only names the socket file. */
    static final String PORT = "5432";

    /** PostgreSQL always reads postgresql.auto.conf, which can set anything. */
    static final String SAVED_AUTO_CONF = "postgresql.auto.conf.aside";

    static final String AUTO_CONF = "postgresql.auto.conf";
    private static final String SOCKET = ".s.PGSQL." + PORT;
    private static final int LONGEST_SOCKET_PATH = 106;
    private static final int LOG_TAIL_BYTES = 16 << 10;

    static void requireShortPath(RestoreDirectory directory) throws IOException {
        if (directory.file(SOCKET).toString().getBytes(StandardCharsets.UTF_8).length
                > LONGEST_SOCKET_PATH) {
            throw new IOException(
                    "\""
                            + directory.work()
                            + "\" is too long for a Unix socket; choose a member with a shorter data_dir");
        }
    }

    Path data() {
        return directory.aside(set);
    }

    private Path log() {
        return directory.file("postgresql.log");
    }

    private boolean worksHere(long pid) {
        return ProcFs.directory(pid).equals(Optional.of(new DataDirectory(data()).realPath()))
                && ProcFs.executable(pid).filter(file -> file.contains("postgres")).isPresent();
    }

    /** After a reboot, the PID in the file can be that of the member's own server. */
    private Optional<PostmasterFile> postmaster() {
        return PostmasterFile.read(data()).filter(file -> worksHere(file.pid()));
    }

    boolean isRunning() {
        return postmaster().isPresent();
    }

    boolean isOpen() {
        return postmaster().filter(PostmasterFile::ready).isPresent();
    }

    RecoveryGate gate() {
        return new RecoveryGate(directory);
    }

    /** It runs as a standby that has all WAL that it is to keep, and gets no more. */
    boolean isSettled() {
        return isRunning() && gate().isSettled() && new DataDirectory(data()).standbyConfigured();
    }

    Map<String, String> control() throws IOException {
        return programs.controlData(data());
    }

    int major() {
        return new DataDirectory(data()).major();
    }

    /** Restarts the server without the archive, and waits until it has replayed all of pg_wal. */
    void replayLocalWal() throws IOException, SQLException {
        kill();
        start(Map.of("restore_command", gate().reset("false", List.of())));
        awaitEndOfWal();
    }

    void awaitEndOfWal() throws IOException, SQLException {
        await("the end of WAL replay", gate()::isAtEndOfWal);
    }

    /** The server must not run. Returns its settings. */
    Map<String, String> start(Map<String, String> recovery) throws IOException {
        if (Files.exists(data().resolve(AUTO_CONF))
                && Files.notExists(data().resolve(SAVED_AUTO_CONF))) {
            FileTree.rename(data().resolve(AUTO_CONF), data().resolve(SAVED_AUTO_CONF));
        }
        for (Path stale :
                List.of(
                        data().resolve(AUTO_CONF),
                        data().resolve("postmaster.pid"),
                        directory.file(SOCKET + ".lock"))) {
            Files.deleteIfExists(stale);
        }
        Instance instance = programs.instance();
        instance.files().writeDurably(data().resolve("standby.signal"), "");
        Map<String, String> settings =
                SideSettings.of(instance, data(), directory.work(), control());
        settings.putAll(recovery);
        Path file =
                Files.writeString(
                        directory.file("postgresql.conf"),
                        settings.entrySet().stream()
                                .map(it -> ConfigLine.write(it.getKey(), it.getValue()))
                                .collect(Collectors.joining()));
        Process process =
                instance.commands()
                        .builder(
                                List.of(
                                        "setsid",
                                        instance.tool("postgres"),
                                        "-D",
                                        data().toString(),
                                        "--config-file=" + file),
                                Map.of("LC_ALL", "C"))
                        .directory(data().toFile())
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log().toFile())
                        .start();
        while (process.isAlive() && !isRunning()) {
            programs.pause(Cancellation.TICK);
        }
        return settings;
    }

    /** Undoes what {@link #start} has done to the configuration. */
    void restoreConfiguration() throws IOException {
        if (Files.exists(data().resolve(SAVED_AUTO_CONF))) {
            FileTree.rename(data().resolve(SAVED_AUTO_CONF), data().resolve(AUTO_CONF));
        }
        Files.deleteIfExists(data().resolve("postmaster.opts"));
    }

    interface Condition {
        boolean holds() throws IOException, SQLException;
    }

    /** Fails if the server exits. A long wait is reported, with the WAL file that replay is at. */
    void await(String what, Condition condition) throws IOException, SQLException {
        ProgressReport report = new ProgressReport(directory);
        while (!condition.holds()) {
            if (!isRunning()) {
                throw failure();
            }
            report.update(
                    () ->
                            "waiting for "
                                    + what
                                    + gate().lastRequest()
                                            .map(", at WAL file "::concat)
                                            .orElse(""));
            programs.pause(Cancellation.TICK);
        }
        directory.report("");
    }

    /** Replay ends, but the server stays in recovery for as long as the gate holds it. */
    void requestPromotion() throws IOException, SQLException {
        Files.writeString(data().resolve("promote"), "");
        await("the delivery of a signal", () -> signal("USR1"));
    }

    private boolean signal(String name) {
        return postmaster()
                .filter(file -> programs.instance().commands().signal(name, file.pid()))
                .isPresent();
    }

    /** A clean shutdown. */
    void stop() throws IOException {
        end("INT");
    }

    /** An immediate shutdown, which writes no page. */
    void kill() throws IOException {
        end("QUIT");
        for (List<Long> left = orphans(); !left.isEmpty(); left = orphans()) {
            left.forEach(pid -> ServerProcess.of(pid).ifPresent(ServerProcess::kill));
            programs.pause(Cancellation.TICK);
        }
    }

    private List<Long> orphans() {
        return ProcFs.all().stream()
                .filter(
                        pid ->
                                worksHere(pid)
                                        && ProcFs.executable(pid)
                                                .filter(file -> file.endsWith("/postgres"))
                                                .isPresent())
                .toList();
    }

    private void end(String signal) throws IOException {
        Optional<PostmasterFile> file = postmaster();
        boolean sent = false;
        while (file.isPresent() && worksHere(file.get().pid())) {
            sent = sent || signal(signal);
            programs.pause(Cancellation.TICK);
        }
    }

    private String superuser() {
        return programs.instance()
                .configured()
                .superuser()
                .username()
                .orElse(System.getProperty("user.name"));
    }

    private String database() {
        return programs.instance().configured().database();
    }

    private Map<String, String> address(String database) {
        return Map.of(
                "host",
                directory.work().toString(),
                "port",
                PORT,
                "dbname",
                database,
                "user",
                superuser());
    }

    /** A transaction that is open at the target never releases its locks. No trigger may fire. */
    private List<String> sessionSettings() {
        return Stream.concat(
                        Stream.of("lock_timeout=10s", "session_replication_role=replica"),
                        LoginTriggers.off(major()).stream())
                .toList();
    }

    Connection connect() throws SQLException {
        return PatientLogin.connect(address(database()), sessionSettings());
    }

    Connection connectOnce(String database) throws SQLException {
        return Sql.unhurried(address(database), sessionSettings());
    }

    /** False before hot standby begins, and while a locked system catalog blocks all logins. */
    boolean acceptsLogins() throws SQLException {
        if (!isOpen() || gate().isHolding()) {
            return false;
        }
        try {
            connect().close();
            return true;
        } catch (SQLException e) {
            if (isBlocked(e)) {
                return false;
            }
            throw e;
        }
    }

    /** A login that waits for a lock fails or times out, and then still takes a connection slot. */
    static boolean isBlocked(SQLException failure) {
        return Sql.connectionLost(failure)
                || Sql.tooManyConnections(failure)
                || "55P03".equals(failure.getSQLState());
    }

    /** In recovery, this is a restartpoint. */
    void checkpoint() throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CHECKPOINT");
        }
    }

    /** The options with which psql and pg_dump reach this server. */
    String clientOptions() {
        return "-h %s -p %s -U %s"
                .formatted(
                        ShellWords.quote(directory.work().toString()),
                        PORT,
                        ShellWords.quote(superuser()));
    }

    String logTail() throws IOException {
        return tail(log());
    }

    static String tail(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Math.max(0, Files.size(file) - LOG_TAIL_BYTES));
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Why the server has exited. */
    IOException failure() throws IOException {
        String text = logTail();
        if (text.contains("could not create symbolic link \"pg_tblspc")) {
            return new IOException(
                    "the WAL creates a tablespace after this backup, and replay would write to its live files; choose a target before CREATE TABLESPACE, or a backup after it");
        }
        if (text.contains("before consistent recovery point")) {
            return new IOException(
                    "the target is before the end of the backup; choose an earlier backup with --backup");
        }
        if (text.contains("contains errors")) {
            return new IOException(
                    "PostgreSQL rejects the configuration of the %s data: %s; install what is missing, or override the value in postgresql.parameters in this member's file"
                            .formatted(
                                    set.text(),
                                    RestorePrograms.excerpt(
                                            text.substring(
                                                    0, Math.max(0, text.indexOf("FATAL: "))))));
        }
        int fatal = Math.max(0, Math.max(text.lastIndexOf("FATAL: "), text.lastIndexOf("PANIC: ")));
        return new IOException(
                "PostgreSQL has exited on the "
                        + set.text()
                        + " data: "
                        + RestorePrograms.excerpt(text.substring(fatal))
                        + "; see "
                        + log());
    }
}
