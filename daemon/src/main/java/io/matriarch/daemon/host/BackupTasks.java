package io.matriarch.daemon.host;

import io.matriarch.engine.host.BackupRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Carries out the requests for the section {@code backup}. */
record BackupTasks(BackupLayout layout, Report report) {
    private static final Duration CHECK_LIMIT = Duration.ofMinutes(3);
    private static final int CHECK_ATTEMPTS = 10;

    void run(BackupRequest request) throws IOException {
        switch (request) {
            case BackupRequest.InspectBackups(var wanted) ->
                    new BackupInspection(layout, report).run(wanted);
            case BackupRequest.InstallBackups install -> install(install);
            case BackupRequest.RemoveBackups() -> {
                mark(Optional.empty());
                layout.files().install(Map.of());
            }
            case BackupRequest.MarkCheck(var state) -> mark(state);
            case BackupRequest.CreateProbe(String file) ->
                    Program.of("touch", file).as(BackupProgram.USER).output();
            case BackupRequest.FindProbe(String file, String creator) -> findProbe(file, creator);
            case BackupRequest.DeleteProbe(String file) ->
                    Program.of("rm", "-f", file).as(BackupProgram.USER).output();
            case BackupRequest.CheckAccess access -> checkAccess(access);
            // It reads only pg_control, so a standby can do it too.
            case BackupRequest.CreateStanza() ->
                    layout.installed().command("--no-online", "stanza-create").output();
            case BackupRequest.CheckArchiving() -> checkArchiving();
            case BackupRequest.Expire(String config) -> expire(config);
            case BackupRequest.RunBackupJob() -> runBackupJob();
            case BackupRequest.TakeBackup(var options) -> takeBackup(options);
            case BackupRequest.ListBackups() -> layout.installed().reportListing(report);
            case BackupRequest.StartTimers() -> {
                for (Path timer : layout.timers()) {
                    new Unit(timer.getFileName().toString()).control("enable", "--now");
                }
            }
        }
    }

    private void install(BackupRequest.InstallBackups request) throws IOException {
        if (!request.directory().isEmpty() && Files.notExists(Path.of(request.directory()))) {
            Program.of(
                            "install",
                            "-d",
                            "-m",
                            "750",
                            "-o",
                            BackupProgram.USER,
                            "-g",
                            BackupProgram.USER,
                            request.directory())
                    .output();
        }
        // A stopped timer tells a repeated run that the first backup in a new repository is due.
        Unit timer = layout.unit("backup.timer");
        if (Files.exists(Unit.DIRECTORY.resolve(timer.name()))
                && !layout.repository().equals(request.location())) {
            timer.control("disable", "--now");
        }
        if (Files.notExists(layout.checkDue())) {
            mark(Optional.of("installed"));
        }
        layout.files().install(request.files());
    }

    private void mark(Optional<String> state) throws IOException {
        if (state.isPresent()) {
            TextFiles.write(layout.checkDue(), state.get() + "\n", TextFiles.PRIVATE);
        } else {
            Files.deleteIfExists(layout.checkDue());
        }
    }

    private static void findProbe(String file, String creator) throws IOException {
        if (!Program.of("test", "-e", file).as(BackupProgram.USER).run().ok()) {
            throw new IOException(
                    "%s is not the same directory as on %s; mount the same storage on all members"
                            .formatted(Path.of(file).getParent(), creator));
        }
    }

    private void checkAccess(BackupRequest.CheckAccess request) throws IOException {
        try (Scratch scratch = Scratch.create()) {
            Path ca = scratch.share("tls-ca.crt", request.ca(), BackupProgram.USER);
            Path pem = scratch.share("tls.pem", request.certificate(), BackupProgram.USER);
            Program.Result result =
                    layout.trying(request.config(), scratch)
                            .command(
                                    "--io-timeout=20",
                                    "--repo1-host-ca-file=" + ca,
                                    "--repo1-host-cert-file=" + pem,
                                    "--repo1-host-key-file=" + pem,
                                    "repo-ls")
                            .run();
            if (!result.ok()) {
                throw new IOException(
                        "%s (check the firewall, and \"journalctl -u %s\" on the repository host)"
                                .formatted(result.errors(), layout.server().name()));
            }
        }
    }

    /**
     * The check's own segment comes after any backlog, so it is repeated while the archive grows. A
     * first timeout (error 082) is repeated too, because a lost primary keeps its lock on the
     * repository host for a minute.
     */
    private void checkArchiving() throws IOException {
        for (int attempt = 1; ; attempt++) {
            List<String> before = archiveEnd();
            Program.Result check = layout.installed().command("check").within(CHECK_LIMIT).run();
            if (check.ok()) {
                return;
            }
            if (attempt == CHECK_ATTEMPTS
                    || archiveEnd().equals(before)
                            && !(attempt == 1 && check.errors().contains("[082]"))) {
                // A warning, such as of a member that is down, is not the cause.
                throw new IOException(
                        check.errors().contains("ERROR")
                                ? check.errors()
                                : "pgbackrest check has not finished within %d s"
                                        .formatted(CHECK_LIMIT.toSeconds()));
            }
        }
    }

    private List<String> archiveEnd() throws IOException {
        return TextFiles.find("\"max\":\"(\\w*)\"", layout.installed().info().output());
    }

    private void expire(String config) throws IOException {
        // From version 2.60 on, a damaged page in the oldest remaining backup would keep the
        // repository full.
        boolean checksPages =
                Program.of("pgbackrest", "help", "expire")
                        .output()
                        .contains("--checksum-page-error");
        try (Scratch scratch = Scratch.create()) {
            layout.trying(config, scratch)
                    .command("expire")
                    .with(checksPages ? List.of("--no-checksum-page-error") : List.of())
                    .within(Duration.ofHours(1))
                    .output();
        }
    }

    /** A backup that the operator asks for need not wait after earlier failures. */
    private void forgetFailures() throws IOException {
        Files.deleteIfExists(Path.of("/run", layout.unit("backup").name(), "retry"));
    }

    private void runBackupJob() throws IOException {
        forgetFailures();
        while (layout.installed().isBackupRunning()) {
            Program.sleep(Duration.ofSeconds(1));
        }
        layout.unit("backup.service").launch("start");
        layout.installed().reportListing(report);
    }

    private void takeBackup(List<String> options) throws IOException {
        forgetFailures();
        if (Files.notExists(layout.config())) {
            throw new IOException(
                    layout.config() + " does not exist; run \"matriarchctl apply\" first");
        }
        layout.installed().command("backup").with(options).through("nice", "-n", "10").output();
        layout.installed().reportListing(report);
    }
}
