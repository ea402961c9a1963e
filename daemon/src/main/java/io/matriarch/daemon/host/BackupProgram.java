package io.matriarch.daemon.host;

import io.matriarch.engine.host.Fact;
import io.matriarch.postgres.os.ProcFs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** pgBackRest with one configuration file and stanza. */
record BackupProgram(Path config, String stanza) {
    static final String USER = "postgres";

    /** For a query. The repository can be on a mount that hangs. */
    static final Duration SHORT = Duration.ofSeconds(30);

    Program command(String... arguments) {
        return Program.of(
                        "pgbackrest",
                        "--config=" + config,
                        "--stanza=" + stanza,
                        "--log-level-console=off",
                        "--log-level-stderr=warn")
                .with(List.of(arguments))
                .as(USER);
    }

    Program.Result info() throws IOException {
        return command("--io-timeout=10", "info", "--output=json").within(SHORT).run();
    }

    boolean isBackupRunning() {
        return ProcFs.all().stream()
                .map(
                        pid ->
                                List.of(
                                        ProcFs.optionalText(ProcFs.of(pid, "cmdline"))
                                                .orElse("")
                                                .split("\0")))
                .anyMatch(
                        words -> words.contains("--config=" + config) && words.contains("backup"));
    }

    void reportListing(Report report) throws IOException {
        Program.Result info = info();
        // With this code, the JSON says why the repository could not be read.
        Program.Result directories =
                info.ok() && !info.output().contains("\"code\":99")
                        ? command("--io-timeout=10", "repo-ls", "backup/" + stanza)
                                .within(SHORT)
                                .run()
                        : new Program.Result(info.code(), "", info.errors());
        if (directories.ok()) {
            report.add(Fact.INFO, info.output());
            report.add(Fact.DIRECTORIES, directories.output());
        } else {
            report.add(Fact.UNREADABLE, directories.errors());
        }
    }

    /**
     * Each command fails directly after it has checked its options, because it cannot create its
     * lock.
     */
    Set<String> rejectedOptions() throws IOException {
        Set<String> rejected = new TreeSet<>();
        for (String name : List.of("archive-push", "archive-get", "backup")) {
            Program.Result result = command("--lock-path=/proc/none", name).within(SHORT).run();
            String log = result.output() + result.errors();
            TextFiles.find("WARN: configuration file contains (.*option.*)", log)
                    .forEach(text -> rejected.add("pgBackRest reports an " + text));
            TextFiles.find("ERROR: \\[03[12]]: (.*\\S)", log)
                    .forEach(text -> rejected.add("pgBackRest rejects an option: " + text));
        }
        return rejected;
    }
}
