package io.matriarch.daemon.host;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Where a host has the backup files and units of one cluster. */
record BackupLayout(Path configDir, String cluster) {
    Path directory() {
        return configDir.resolve("backup-" + cluster);
    }

    Path config() {
        return directory().resolve("pgbackrest.conf");
    }

    /** Has the state of the checks of the installed files, until they have passed. */
    Path checkDue() {
        return directory().resolve(".check-due");
    }

    Unit unit(String suffix) {
        return new Unit("matriarch-%s-%s".formatted(cluster, suffix));
    }

    Unit server() {
        return unit("pgbackrest.service");
    }

    FileSet files() {
        Stream<Path> units =
                Stream.of(
                                "backup.timer",
                                "backup.service",
                                "restore-test.timer",
                                "restore-test.service",
                                "pgbackrest.service")
                        .map(suffix -> Unit.DIRECTORY.resolve(unit(suffix).name()));
        Stream<Path> others =
                Stream.of(
                                "pgbackrest.conf",
                                "matriarchctl.yml",
                                "cluster-ca.crt",
                                "tls-ca.crt",
                                "tls.pem")
                        .map(directory()::resolve);
        return new FileSet(
                directory(),
                Stream.concat(units, others).toList(),
                Optional.of(BackupProgram.USER),
                server());
    }

    /** The files of the installed timers. */
    List<Path> timers() {
        return files().present().stream()
                .filter(file -> file.toString().endsWith(".timer"))
                .toList();
    }

    /** The location of the repository in the installed file; empty text if there is none. */
    String repository() throws IOException {
        return String.join("", TextFiles.find("^# Repository: (.*)", TextFiles.read(config())));
    }

    BackupProgram installed() {
        return new BackupProgram(config(), cluster);
    }

    /** pgBackRest with a configuration that is not installed. */
    BackupProgram trying(String config, Scratch scratch) throws IOException {
        return new BackupProgram(
                scratch.share("pgbackrest.conf", config, BackupProgram.USER), cluster);
    }
}
