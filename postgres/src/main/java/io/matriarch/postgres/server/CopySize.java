package io.matriarch.postgres.server;

import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bytes of a data directory that is being filled, with what lies behind its links.
 *
 * @param data without WAL: what the source counts too
 * @param wal of pg_wal
 */
public record CopySize(long data, long wal) {
    private static final Logger log = LoggerFactory.getLogger(CopySize.class);

    long bytes() {
        return data + wal;
    }

    /**
     * Files may come and go meanwhile.
     *
     * @param tablespaces to which no link may lead yet
     * @param givenUp ends the walk early
     */
    public static CopySize of(
            DataDirectory directory, List<Path> tablespaces, BooleanSupplier givenUp) {
        Path wal = real(directory.path().resolve("pg_wal"));
        Set<Path> roots = new LinkedHashSet<>();
        roots.add(real(directory.path()));
        for (Path outside : outside(directory, tablespaces)) {
            if (roots.stream().noneMatch(outside::startsWith)) {
                roots.add(outside);
            }
        }
        Walk walk = new Walk(wal, givenUp);
        for (Path root : roots) {
            try {
                Files.walkFileTree(root, walk);
            } catch (IOException e) {
                log.debug("could not measure the size of {}: {}", root, ErrorText.of(e));
            }
        }
        return new CopySize(walk.data, walk.ofWal);
    }

    private static List<Path> outside(DataDirectory directory, List<Path> tablespaces) {
        List<Path> outside = new ArrayList<>(tablespaces);
        try {
            outside.addAll(directory.outsideLinks());
        } catch (IOException e) {
            log.debug(
                    "could not read the symbolic links in {}: {}",
                    directory.path(),
                    ErrorText.of(e));
        }
        return outside.stream().map(CopySize::real).toList();
    }

    private static Path real(Path path) {
        return new DataDirectory(path).realPath();
    }

    /** Adds up lengths; what cannot be looked at counts nothing. */
    private static final class Walk extends SimpleFileVisitor<Path> {
        private final Path wal;
        private final BooleanSupplier givenUp;
        private long data;
        private long ofWal;

        Walk(Path wal, BooleanSupplier givenUp) {
            this.wal = wal;
            this.givenUp = givenUp;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) {
                if (file.startsWith(wal)) {
                    ofWal += attributes.size();
                } else {
                    data += attributes.size();
                }
            }
            return givenUp.getAsBoolean() ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) {
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, IOException failure) {
            return FileVisitResult.CONTINUE;
        }
    }
}
