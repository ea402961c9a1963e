package io.matriarch.daemon.host;

import io.matriarch.engine.host.BackupRequest;
import io.matriarch.engine.host.Fact;
import io.matriarch.postgres.os.PortHolder;
import io.matriarch.postgres.os.ProcFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Finds out what a host has and lacks for the section {@code backup}. Changes nothing. */
record BackupInspection(BackupLayout layout, Report report) {
    private static final List<String> CRON_TABLES =
            List.of("/etc/crontab", "/etc/cron.d", "/var/spool/cron");

    void run(Optional<BackupRequest.Wanted> wanted) throws IOException {
        layout.files().report(report);
        if (Files.exists(layout.directory())) {
            Map<String, Object> id = Files.readAttributes(layout.directory(), "unix:dev,ino");
            report.add(
                    Fact.DIRECTORY_ID,
                    id.get("dev") + " " + id.get("ino") + " " + NodeTasks.bootId());
            report.add(Fact.BACKUP_RUNNING, layout.installed().isBackupRunning());
        }
        report.add(Fact.REPOSITORY, layout.repository());
        report.add(Fact.CONFIG, TextFiles.read(layout.config()));
        report.add(Fact.CHECK_DUE, TextFiles.read(layout.checkDue()));
        report.add(Fact.CLUSTER_CA, TextFiles.read(layout.directory().resolve("cluster-ca.crt")));
        if (wanted.isEmpty()) {
            return;
        }
        if (!Program.exists("pgbackrest")) {
            report.add(Fact.ERROR, "the package pgbackrest is not installed");
            return;
        }
        inspectHost(wanted.get());
        try (Scratch scratch = Scratch.create()) {
            BackupProgram program = layout.trying(wanted.get().config(), scratch);
            Set<String> rejected = program.rejectedOptions();
            rejected.forEach(text -> report.add(Fact.ERROR, text));
            if (rejected.isEmpty()
                    && checkDirectory(wanted.get())
                    && !wanted.get().config().contains("\nrepo1-host=")) {
                program.reportListing(report);
            }
        }
    }

    private void inspectHost(BackupRequest.Wanted wanted) throws IOException {
        report.add(Fact.VERSION, Program.of("pgbackrest", "version").output());
        report.add(Fact.CPUS, Program.of("nproc").output());
        // The fourth column is the scope.
        report.add(
                Fact.IPV6,
                !TextFiles.find("^(?:\\S+ ){3}(00) ", TextFiles.read(Path.of("/proc/net/if_inet6")))
                        .isEmpty());
        report.add(
                Fact.CRON,
                Program.of("grep", "-rlsE", "^[^#]*pgbackrest ").with(CRON_TABLES).run().output());
        for (Path timer : layout.timers()) {
            if (new Unit(timer.getFileName().toString()).isOn()) {
                report.add(Fact.TIMERS, timer.toString());
            }
        }
        String installed = TextFiles.read(layout.config());
        if (!wanted.tlsPort().isEmpty()) {
            checkServer(Integer.parseInt(wanted.tlsPort()), installed);
        }
        if (!wanted.dataDir().isEmpty()
                && Files.exists(Path.of(wanted.dataDir(), "global/pg_control"))) {
            checkArchiving(wanted);
        }
        formerMembers(installed, wanted.config())
                .forEach(
                        (host, port) -> {
                            if (VirtualIpTasks.accepts(host, port)) {
                                report.add(Fact.FORMER_MEMBERS, host);
                            }
                        });
    }

    /** The PostgreSQL ports of the members that only the installed file has. */
    static Map<String, Integer> formerMembers(String installed, String wanted) {
        Map<String, Integer> ports = new TreeMap<>();
        for (String key : TextFiles.find("^(pg\\d+)-host=", installed)) {
            ports.put(
                    TextFiles.find("^" + key + "-host=(.*)", installed).getFirst(),
                    Integer.valueOf(
                            TextFiles.find(
                                            "^" + key + "-port=(\\d+)",
                                            installed + "\n" + key + "-port=5432")
                                    .getFirst()));
        }
        TextFiles.find("^pg\\d+-host=(.*)", wanted).forEach(ports::remove);
        return ports;
    }

    private void checkServer(int port, String installed) throws IOException {
        // A server of another version than its clients rejects them.
        boolean replaced =
                layout.server()
                        .mainPid()
                        .flatMap(pid -> ProcFs.link(pid, "exe"))
                        .filter(it -> it.toString().endsWith(" (deleted)"))
                        .isPresent();
        report.add(Fact.SERVER_DUE, replaced || !layout.server().isOn());
        if (installed.lines().noneMatch(("tls-server-port=" + port)::equals)
                && PortHolder.isListening(port)) {
            report.add(
                    Fact.ERROR,
                    "port %d is in use; set another port in the section \"backup\""
                            .formatted(port));
        }
    }

    private void checkArchiving(BackupRequest.Wanted wanted) throws IOException {
        if (!TextFiles.find(
                        "^ *(archive_(?:command|mode))",
                        TextFiles.read(Path.of(wanted.dataDir(), "postgresql.auto.conf")))
                .isEmpty()) {
            report.add(
                    Fact.ERROR,
                    "archive_command or archive_mode was set with ALTER SYSTEM, which overrides the section \"backup\"; reset it");
        }
        if (hasParameter(wanted, "archive_library")) {
            report.add(
                    Fact.ERROR,
                    "archive_library is set, which conflicts with the section \"backup\"; remove one of them");
        }
        report.add(Fact.ARCHIVE_COMMAND, hasParameter(wanted, "archive_command"));
    }

    /** False also if this version of PostgreSQL has no such parameter. */
    private static boolean hasParameter(BackupRequest.Wanted wanted, String name)
            throws IOException {
        String directory = wanted.configDir().isEmpty() ? wanted.dataDir() : wanted.configDir();
        return !asPostgres(Program.in(wanted.binDir(), "postgres"), "-D", directory, "-C", name)
                .output()
                .isBlank();
    }

    private static Program.Result asPostgres(String... words) throws IOException {
        return Program.of(words).as(BackupProgram.USER).within(BackupProgram.SHORT).run();
    }

    /** Whether the repository's directory is usable. A repository host creates a missing one. */
    private boolean checkDirectory(BackupRequest.Wanted wanted) throws IOException {
        String directory = wanted.directory();
        if (directory.isEmpty()) {
            return true;
        }
        if (wanted.dataDir().isEmpty()
                && Program.of("test", "!", "-e", directory)
                        .within(BackupProgram.SHORT)
                        .run()
                        .ok()) {
            report.add(Fact.SERVER_DUE, true);
        } else if (asPostgres("test", "-d", directory, "-a", "-w", directory).ok()) {
            asPostgres("findmnt", "--noheadings", "--output", "FSTYPE", "--target", directory)
                    .output()
                    .lines()
                    .reduce((_, top) -> top)
                    .filter(type -> type.matches("ext[234]|xfs|btrfs|zfs|f2fs|tmpfs|overlay"))
                    .ifPresent(type -> report.add(Fact.LOCAL_DISK, type));
        } else {
            report.add(
                    Fact.UNREADABLE,
                    "the user postgres cannot write to %s, or it does not respond; create or mount it with that owner"
                            .formatted(directory));
            return false;
        }
        return true;
    }
}
