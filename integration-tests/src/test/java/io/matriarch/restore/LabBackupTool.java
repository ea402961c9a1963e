package io.matriarch.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A backup tool whose repository is in the directory of a test cluster. */
public enum LabBackupTool {
    PGBACKREST(
            "pgbackrest --stanza=demo archive-push %p",
            "pgbackrest --stanza=demo archive-get %f %p",
            "pgbackrest --stanza=demo stanza-create; pgbackrest --stanza=demo --type=full backup",
            "pgbackrest --stanza=demo --no-online stanza-upgrade"),
    BARMAN(
            "cp %p ../barman/tmp.%f && mv ../barman/tmp.%f ../barman/demo/incoming/%f",
            "barman get-wal demo %f > %p",
            "barman switch-wal --force --archive demo; barman backup demo --wait; barman cron",
            "mv barman/demo barman/old; mkdir -p barman/demo/incoming"),
    /** The script of the manual. */
    COMMAND(
            "cp %p ../backup/tmp.%f && mv ../backup/tmp.%f ../backup/wal/%f",
            "cp ../backup/wal/%f %p",
            "rm -rf backup/latest; pg_basebackup -U replicator -c fast -N -Ft -X none -D backup/latest",
            "rm backup/wal/*");

    /** The tests run the versions from dev/backup-tools, instead of the installed ones. */
    static final boolean CURRENT = Boolean.getBoolean("restore.current");

    public final String archiveCommand;
    public final String restoreCommand;

    /** Takes a full backup, and expires the older ones. */
    public final String backup;

    /** Prepares the repository for another major version. */
    final String upgrade;

    LabBackupTool(String archiveCommand, String restoreCommand, String backup, String upgrade) {
        this.archiveCommand = archiveCommand;
        this.restoreCommand = restoreCommand;
        this.backup = backup;
        this.upgrade = upgrade;
    }

    /** The PATH that has the versions under test. */
    static String path() throws IOException, InterruptedException {
        if (!CURRENT) {
            return System.getenv("PATH");
        }
        Process install =
                new ProcessBuilder("../dev/backup-tools")
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        String directory = install.inputReader().readLine();
        assertThat(install.waitFor()).as("exit code of dev/backup-tools").isZero();
        return directory + ":" + System.getenv("PATH");
    }

    /** A backup that depends on the last full one, where this version has such backups. */
    String partialBackup() {
        if (this == PGBACKREST) {
            return "pgbackrest --stanza=demo --type=diff backup";
        }
        return CURRENT ? "barman backup demo --wait --incremental latest" : backup;
    }

    /** Writes a member's files for both pgBackRest and Barman into its home directory. */
    static void configure(Path home, Path data, int port) throws IOException {
        Path lab = home.getParent();
        Files.writeString(
                home.resolve(".barman.conf"),
                """
                [barman]
                barman_user = %1$s
                barman_home = %2$s/barman
                log_file = %2$s/barman/log
                [demo]
                description = demo
                conninfo = host=127.0.0.1 port=%3$d user=postgres dbname=postgres
                backup_method = postgres
                immediate_checkpoint = on
                archiver = on
                retention_policy = REDUNDANCY 1
                path_prefix = %2$s/pgbin
                """
                                .formatted(
                                        Files.getOwner(lab.resolve("barman")).getName(), lab, port)
                        + (CURRENT ? "staging_path = " + lab + "/barman/staging\n" : ""));
        configurePgBackRest(home, data, port);
    }

    /** Writes only the file for pgBackRest, and returns it. */
    public static Path configurePgBackRest(Path home, Path data, int port) throws IOException {
        Path lab = home.getParent();
        // link-all and delta would make a plain restore overwrite the live WAL directory.
        return Files.writeString(
                home.resolve("pgbackrest.conf"),
                """
                [demo]
                pg1-path=%2$s
                pg1-socket-path=%1$s
                pg1-port=%3$d
                [global]
                repo1-path=%1$s/pgbackrest
                repo1-retention-full=1
                start-fast=y
                lock-path=%1$s/lock
                log-level-file=off
                compress-type=lz4
                link-all=y
                delta=y
                """
                                .formatted(lab, data, port)
                        + (CURRENT ? "repo1-bundle=y\nrepo1-block=y\n" : ""));
    }
}
