package io.matriarch.postgres.rewind;

import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ServerFiles;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects the user's own files in the data directory while pg_rewind runs. It overwrites every
 * file that the source has too, and fails at one that is read-only, such as a private key. It also
 * deletes the server's log, which explains the failover.
 */
final class UserFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UserFiles.class);

    /** These can have millions of files, and only PostgreSQL's. */
    private static final Pattern OF_POSTGRES =
            Pattern.compile("base|global|pg_(wal|tblspc|xact|multixact|subtrans|commit_ts)");

    private final ServerFiles files;
    private final Path data;
    private final Optional<Path> log;
    private final Path keptLog;
    private final Map<Path, Set<PosixFilePermission>> readOnly = new HashMap<>();

    /**
     * @param logDirectory the parameter of that name
     */
    UserFiles(Installation installation, Optional<String> logDirectory) {
        files = installation.files();
        data = installation.directory().realPath();
        log =
                logDirectory
                        .map(name -> data.resolve(name).normalize())
                        .filter(it -> it.startsWith(data) && !it.equals(data) && !isOfPostgres(it));
        keptLog = data.resolveSibling(data.getFileName() + ".log-during-rewind");
    }

    /** Call {@link #close} also if this fails. */
    void prepare() throws IOException {
        if (log.filter(it -> Files.isDirectory(it, LinkOption.NOFOLLOW_LINKS)).isPresent()) {
            try {
                moveLogOut();
            } catch (IOException e) {
                LOG.warn(
                        "pg_rewind will delete the server's log, which could not be moved: {}",
                        ErrorText.of(e));
            }
        }
        for (Path entry : new DataDirectory(data).entries()) {
            if (!isOfPostgres(entry)) {
                makeWritable(entry);
            }
        }
    }

    private boolean isOfPostgres(Path path) {
        return OF_POSTGRES.matcher(data.relativize(path).getName(0).toString()).matches();
    }

    /**
     * The directory of an interrupted rewind can still be there, with older files of the same
     * names.
     */
    private void moveLogOut() throws IOException {
        Path directory = log.orElseThrow();
        if (Files.exists(keptLog)) {
            Files.move(keptLog, directory.resolve("before-" + Files.getLastModifiedTime(keptLog)));
        }
        Files.move(directory, keptLog, StandardCopyOption.ATOMIC_MOVE);
        files.createDirectory(directory); // restore_command may write there.
    }

    private void makeWritable(Path path) throws IOException {
        PosixFileAttributes attributes =
                Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (attributes.isSymbolicLink() || !attributes.owner().equals(Files.getOwner(data))) {
            return;
        }
        Set<PosixFilePermission> writable = new HashSet<>(attributes.permissions());
        if (writable.add(PosixFilePermission.OWNER_WRITE)) {
            Files.setPosixFilePermissions(path, writable);
            readOnly.put(path, attributes.permissions());
        }
        if (attributes.isDirectory()) {
            for (Path entry : new DataDirectory(path).entries()) {
                makeWritable(entry);
            }
        }
    }

    /** A failure here must not look like a failed rewind, after which the data can be deleted. */
    @Override
    public void close() {
        try {
            for (Map.Entry<Path, Set<PosixFilePermission>> file : readOnly.entrySet()) {
                if (Files.exists(file.getKey())) {
                    Files.setPosixFilePermissions(file.getKey(), file.getValue());
                }
            }
            if (log.isPresent() && Files.isDirectory(keptLog)) {
                DataDirectory.deleteTree(log.get()); // The copy of the source's log
                Files.move(keptLog, log.get(), StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            LOG.warn("could not put a file back as it was before pg_rewind: {}", ErrorText.of(e));
        }
    }
}
