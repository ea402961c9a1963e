package io.matriarch.postgres.procedure;

import io.matriarch.postgres.os.FileTrees;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in a data directory that are not PostgreSQL's data, such as the configuration, keys and
 * logs.
 */
public final class OperatorFiles {
    private static final Logger log = LoggerFactory.getLogger(OperatorFiles.class);

    /** What PostgreSQL itself keeps in a data directory. Everything else is the operator's. */
    private static final Pattern SERVER_ENTRY =
            Pattern.compile(
                    "PG_VERSION|base|global|postmaster\\.(pid|opts)|current_logfiles|lost\\+found|backup_(label|manifest).*|tablespace_map.*|pg_upgrade_output\\.d"
                            + "|pg_(commit_ts|dynshmem|logical|multixact|notify|replslot|serial|snapshots|stat|stat_tmp|subtrans|tblspc|twophase|wal|xact)");

    private OperatorFiles() {}

    public static boolean belongsToServer(Path entry) {
        return SERVER_ENTRY.matcher(FileTree.name(entry)).matches();
    }

    /** Replaces these files in one data directory with those of another. */
    public static void replace(Path from, Path to, Set<String> except) throws IOException {
        for (Path entry : FileTree.entries(to)) {
            if (!belongsToServer(entry) && !except.contains(FileTree.name(entry))) {
                FileTrees.delete(entry);
            }
        }
        for (Path entry : FileTree.entries(from)) {
            if (!belongsToServer(entry) && !except.contains(FileTree.name(entry))) {
                carryOver(entry, to.resolve(entry.getFileName()));
            }
        }
    }

    /** Links keep the owner of a key file, and take no time for a large log directory. */
    private static void carryOver(Path from, Path to) throws IOException {
        if (Files.isSymbolicLink(from)) {
            Files.createSymbolicLink(to, Files.readSymbolicLink(from));
        } else if (Files.isDirectory(from)) {
            Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
            for (Path entry : FileTree.entries(from)) {
                carryOver(entry, to.resolve(entry.getFileName()));
            }
            FileTree.sync(to);
        } else if (Files.isRegularFile(from)) {
            try {
                Files.createLink(to, from);
            } catch (FileSystemException e) {
                log.debug("copying {} because it cannot be linked: {}", from, ErrorText.of(e));
                FileTree.copy(from, to);
                // The copy has a new owner, and PostgreSQL rejects an own key that others can read.
                Set<PosixFilePermission> mode = Files.getPosixFilePermissions(to);
                mode.retainAll(PosixFilePermissions.fromString("rwx------"));
                Files.setPosixFilePermissions(to, mode);
            }
        }
    }
}
