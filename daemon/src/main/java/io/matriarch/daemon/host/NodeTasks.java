package io.matriarch.daemon.host;

import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.Marker;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.postgres.os.ProcFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Carries out the requests about a node's files and its daemon. */
record NodeTasks(NodeFiles files, ApplyLock lock, Report report) {
    private static final int OUTPUT_LINES = 20;
    private static final String LAST_EXIT =
            "^(?:[-0-9:,. ]*CRITICAL: |matriarch: |matriarch.service: (?=Main process exited, code=(?:killed|dumped)))(.*)";

    void run(MemberRequest request) throws IOException {
        switch (request) {
            case MemberRequest.Inspect(var postgres) -> inspect(postgres);
            case MemberRequest.Lock(String holder) -> {
                lock.beginRun(files.directory(), holder)
                        .ifPresent(other -> report.add(Fact.HOLDER, other));
                report.add(Fact.REVISION, files.read(Marker.REVISION));
            }
            case MemberRequest.CheckParameters(String binDir, String parameters) ->
                    new PostgresChecks(binDir, report).checkParameters(parameters);
            case MemberRequest.CheckLocales(String binDir, var locales) ->
                    new PostgresChecks(binDir, report).checkLocales(locales);
            case MemberRequest.Install install -> install(install);
            case MemberRequest.Start() -> {
                Unit.DAEMON.launch("restart");
                files.delete(Marker.RESTART_DUE);
            }
            case MemberRequest.RunCommand(String command) -> runCommand(command);
            case MemberRequest.Exits() -> reportExits();
            case MemberRequest.Retire(String listing, String pgpass) -> retire(listing, pgpass);
            case MemberRequest.Mark(var contents, boolean append) -> {
                for (Map.Entry<String, String> file : contents.entrySet()) {
                    Marker marker = Marker.valueOf(file.getKey());
                    files.write(marker, (append ? files.read(marker) : "") + file.getValue());
                }
            }
            case MemberRequest.Unmark(String marker) -> files.delete(Marker.valueOf(marker));
            case MemberRequest.Export() -> {
                files.report(report);
                report.add(Fact.PASSWORDS, files.read(Marker.PASSWORDS));
                report.add(Fact.KEY_PAIR, TextFiles.read(files.keyPair()));
            }
            case MemberRequest.Sql sql ->
                    report.add(Fact.ROWS, new Psql(sql, files.keyPair()).run());
        }
    }

    private void inspect(Optional<MemberRequest.Postgres> postgres) throws IOException {
        Map<String, String> unit =
                Unit.DAEMON.properties("ExecStart", "MainPID", "UnitFileState", "User");
        if (unit.get("ExecStart").contains(" " + files.config())) {
            Optional<Long> pid = Unit.pid(unit.get("MainPID"));
            report.add(Fact.ENABLED, unit.get("UnitFileState").equals("enabled"));
            report.add(Fact.RUNNING, pid.isPresent());
            report.add(
                    Fact.OUTDATED,
                    pid.isPresent() && (isRestartDue(pid.get()) || usesDeletedJar(pid.get())));
        } else {
            report.add(
                    Fact.ERROR,
                    "no systemd unit \"matriarch\" uses %s; see \"matriarchctl generate systemd\""
                            .formatted(files.config()));
        }
        files.report(report);
        if (postgres.isPresent()) {
            new PostgresChecks(postgres.get().binDir(), report)
                    .inspect(postgres.get(), unit.get("User"));
        }
    }

    /** Another process can get the same PID, but not the same start time in the same boot. */
    private static String processId(long pid) throws IOException {
        return "%d %d %s"
                .formatted(pid, ProcFs.stat(pid).map(ProcFs.Stat::startTicks).orElse(0L), bootId());
    }

    static String bootId() throws IOException {
        return TextFiles.read(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    }

    /** Earlier releases have written only the PID. */
    private boolean isRestartDue(long pid) throws IOException {
        return List.of(processId(pid), Long.toString(pid))
                .contains(files.read(Marker.RESTART_DUE).strip());
    }

    private static boolean usesDeletedJar(long pid) {
        return Stream.ofNullable(ProcFs.of(pid, "fd").toFile().list())
                .flatMap(Stream::of)
                .flatMap(descriptor -> ProcFs.link(pid, "fd/" + descriptor).stream())
                .anyMatch(file -> file.toString().matches(".*\\.jar.* \\(deleted\\)"));
    }

    /** The markers come first, so that a repeated run completes an interrupted installation. */
    private void install(MemberRequest.Install request) throws IOException {
        Optional<Long> pid = Unit.DAEMON.mainPid();
        if (pid.isEmpty() || !isRestartDue(pid.get())) {
            files.delete(Marker.RESTART_DUE);
        }
        if (pid.isPresent() && request.reload()) {
            files.write(Marker.RELOAD_DUE, "");
            if (request.restart()) {
                files.write(Marker.RESTART_DUE, processId(pid.get()) + "\n");
            }
            for (String parameter : request.parameters()) {
                files.write(
                        Marker.PARAMETERS_DUE,
                        files.read(Marker.PARAMETERS_DUE) + parameter + "\n");
            }
        }
        files.install(request.files(), request.overwrite());
        // A witness has no reload.
        if (pid.isPresent()
                && files.has(Marker.RELOAD_DUE)
                && !Unit.DAEMON.property("ExecReload").isEmpty()) {
            Unit.DAEMON.control("reload");
        }
        Unit.DAEMON.control("enable");
        files.delete(Marker.RELOAD_DUE);
    }

    private void runCommand(String command) throws IOException {
        Program.Result result =
                Program.of("sh", "-ec", "exec 2>&1; umask 022; unset MALLOC_ARENA_MAX\n" + command)
                        .reading(
                                "",
                                Map.of("DEBIAN_FRONTEND", "noninteractive", "LC_ALL", "C.UTF-8"))
                        .run();
        List<String> lines = (result.output() + result.errors()).lines().toList();
        report.add(
                Fact.OUTPUT,
                String.join(
                        "\n",
                        lines.subList(Math.max(0, lines.size() - OUTPUT_LINES), lines.size())));
        report.add(
                Fact.ERROR, result.ok() ? "" : "the command has exited with code " + result.code());
    }

    private void reportExits() throws IOException {
        String restarts = Unit.DAEMON.property("NRestarts");
        report.add(Fact.RESTARTS, restarts);
        if (!restarts.matches("0?")) {
            TextFiles.find(LAST_EXIT, Unit.DAEMON.journal(500)).reversed().stream()
                    .findFirst()
                    .ifPresent(error -> report.add(Fact.ERROR, error));
        }
    }

    /**
     * Without its configuration, the former member cannot start by accident. That file goes last,
     * because it tells a repeated run that this step is due.
     */
    private void retire(String listing, String pgpass) throws IOException {
        Unit.DAEMON.control("disable", "--now");
        if (Files.notExists(files.config())) {
            return;
        }
        TextFiles.write(Path.of(files.config() + ".removed"), listing, TextFiles.PRIVATE);
        Files.deleteIfExists(
                files.directory().resolve(pgpass.isEmpty() ? home() + "/pgpass" : pgpass));
        Files.deleteIfExists(files.keyPair());
        Files.deleteIfExists(Path.of(files.config() + ".edited"));
        for (Marker marker : Marker.values()) {
            files.delete(marker);
        }
        Files.delete(files.config());
    }

    /** Of the daemon's user, who need not be in {@code /etc/passwd}. */
    private static String home() throws IOException {
        return Program.of("getent", "passwd", Unit.DAEMON.property("User")).output().split(":")[5];
    }
}
