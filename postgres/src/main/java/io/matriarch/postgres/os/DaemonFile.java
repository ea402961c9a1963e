package io.matriarch.postgres.os;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The daemon's files in and beside the data directory. Any other name is PostgreSQL's or the
 * operator's, also if it begins with "matriarch". The manual's page of stored formats describes
 * them.
 */
public enum DaemonFile {
    LEASE("matriarch.lease", Kind.STATE),
    TERM("matriarch.term", Kind.STATE),
    PROMOTION("matriarch.promotion", Kind.STATE),
    AGREEMENT("matriarch.agreement", Kind.STATE),
    FAILSAFE("matriarch.failsafe", Kind.STATE),
    RESERVE("matriarch.reserve.*", Kind.SCRATCH),
    PROBE("pgsql_tmp.matriarch_probe", Kind.SCRATCH),
    START_OUTPUT("pgsql_tmp.matriarch_start", Kind.SCRATCH),
    ARCHIVER_OUTPUT("pgsql_tmp.matriarch_archiver", Kind.SCRATCH),
    ARCHIVE_PAUSE("pgsql_tmp.matriarch_no_archive", Kind.SCRATCH),
    ARCHIVE_SKIP("pgsql_tmp.matriarch_skip_archive", Kind.SCRATCH),
    COPY_TOKEN("matriarch.unfinished.*", Kind.TEMPORARY),
    ACCOUNTS("matriarch.accounts.*", Kind.TEMPORARY),
    RECOVERY_RULES("matriarch.restore.hba", Kind.TEMPORARY),
    RECOVERY_LOG("matriarch.restore.log", Kind.TEMPORARY),
    ARCHIVE_PROBE("matriarch_probe.tmp", Kind.TEMPORARY),
    UPGRADE_PROBE("pgsql_tmp.matriarch", Kind.SCRATCH),
    FETCH("matriarch.fetch.*", Kind.WAL),
    OLD_OUTBOX("matriarch_unarchived", Kind.WAL),
    ARCHIVE_CHECKED("matriarch_archive_checked_*", Kind.WAL),
    ARCHIVE_WORK("pgsql_tmp_matriarch_*", Kind.WAL),
    OWNER("matriarch.owner*", Kind.OWNERSHIP),
    OLD_WAL("matriarch.old", Kind.UPGRADE_MARK),
    MOVING_WAL("matriarch.moving", Kind.UPGRADE_MARK),
    SLOT_CLAIM("matriarch.claim", Kind.SLOT),
    LOCK(".lock", Kind.BESIDE),
    BOOTSTRAP_ERROR(".bootstrap-error", Kind.BESIDE),
    FAILED(".failed", Kind.BESIDE),
    UNFINISHED(".unfinished", Kind.BESIDE),
    REWINDING(".rewinding", Kind.BESIDE),
    FILES_DURING_REWIND(".files-during-rewind", Kind.BESIDE),
    LOG_DURING_REWIND(".log-during-rewind", Kind.BESIDE),
    OUTBOX(".unarchived", Kind.BESIDE),
    JOURNAL(".journal", Kind.BESIDE),
    EXTERNAL(".external", Kind.BESIDE),
    MEMBERS(".members", Kind.BESIDE),
    ALLOW_BOOTSTRAP(".bootstrap", Kind.BESIDE),
    UPGRADE(".upgrade", Kind.BESIDE),
    BIN_DIR(".bin_dir", Kind.BESIDE),
    RESTORE(".restore", Kind.BESIDE),
    DISCARDED(".discarded", Kind.BESIDE);

    /** Where a file is, and what a clone, a rewind, a restore and a major upgrade do with it. */
    public enum Kind {
        /**
         * In the data directory, and names its member. A clone or a rewind brings the source's
         * file, which is ignored. A restore removes the backup's file. A restore and an upgrade
         * carry the member's own file over.
         */
        STATE,
        /**
         * Like {@link #TEMPORARY}. The daemon can write it again while the operator deletes the
         * data, so a directory with only such files counts as empty.
         */
        SCRATCH,
        /**
         * In the data directory, while one task needs it. A rewind does not preserve it, and a
         * restore removes it from the backup.
         */
        TEMPORARY,
        /**
         * In {@code pg_wal}. It is deleted or moved with the WAL, and a restore removes it from the
         * backup.
         */
        WAL,
        /**
         * In a WAL or tablespace directory on another disk. It belongs to the directory, and stays
         * when a restore or an upgrade moves the data.
         */
        OWNERSHIP,
        /** In a WAL directory on another disk, during a major upgrade. */
        UPGRADE_MARK,
        /** In the directory of a replication slot. PostgreSQL removes it with the slot. */
        SLOT,
        /** The name is a suffix of the data directory's. Replacing the data does not affect it. */
        BESIDE
    }

    /** Of a file that is being replaced. */
    private static final String NEW = ".new";

    private final String text;
    private final boolean prefix;
    private final Kind kind;

    /** A pattern that ends with an asterisk stands for all names that begin so. */
    DaemonFile(String pattern, Kind kind) {
        this.prefix = pattern.endsWith("*");
        this.text = pattern.replace("*", "");
        this.kind = kind;
    }

    /** Its name, the beginning of its names, or its suffix. */
    public String text() {
        return text;
    }

    public Kind kind() {
        return kind;
    }

    /** The path of a file of the kind {@link Kind#BESIDE}. */
    public Path beside(Path directory) {
        return directory.resolveSibling(directory.getFileName() + text);
    }

    /** The kind of an entry of a data, WAL or tablespace directory; empty if it is not ours. */
    public static Optional<Kind> kindOf(Path entry) {
        String name = entry.getFileName().toString();
        return Stream.of(values())
                .filter(file -> file.kind != Kind.BESIDE && file.matches(name))
                .map(DaemonFile::kind)
                .findFirst();
    }

    /** Whether the entry has one of these kinds. */
    public static boolean is(Path entry, Kind... kinds) {
        return kindOf(entry).filter(List.of(kinds)::contains).isPresent();
    }

    private boolean matches(String name) {
        return prefix ? name.startsWith(text) : name.equals(text) || name.equals(text + NEW);
    }
}
