package io.matriarch.cli.generate;

import io.matriarch.engine.model.PostgresFeature;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds where the PostgreSQL packages of Debian and RHEL keep programs and data. */
public final class PostgresPaths {
    private static final String DEBIAN = "/usr/lib/postgresql/";
    private static final String RHEL = "/usr/pgsql-";
    private static final int SEARCH_LIMIT = 99;

    private PostgresPaths() {}

    /** The programs of the newest PostgreSQL server on this host. */
    public static Optional<Path> installedBinDir() {
        return Stream.iterate(SEARCH_LIMIT, PostgresFeature.SUPPORTED::isIn, version -> version - 1)
                .flatMap(
                        version ->
                                Stream.of(
                                        Path.of(DEBIAN + version, "bin"),
                                        Path.of(RHEL + version, "bin")))
                .filter(directory -> Files.isExecutable(directory.resolve("postgres")))
                .findFirst();
    }

    /** The major version, if the programs are where these packages install them. */
    static Optional<Integer> version(String binDir) {
        return Pattern.compile("^(?:%s|%s)(\\d{1,2})/".formatted(DEBIAN, RHEL))
                .matcher(binDir)
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .findFirst();
    }

    /** A directory in the home of the user postgres, on a system with these programs. */
    public static Path dataDir(Path binDir, String cluster) {
        return Path.of(
                binDir.toString().startsWith(RHEL) ? "/var/lib/pgsql" : "/var/lib/postgresql",
                cluster);
    }
}
