package io.matriarch.postgres;

import io.matriarch.conformance.server.Programs;
import io.matriarch.postgres.clone.UnfinishedCopyTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * A replacement for initdb that copies a template, because initdb takes a second of CPU time.
 *
 * <p>The real initdb creates a template when a JVM first uses a set of options. The data directory
 * must be the last argument, and must be {@code BASE/MEMBER/DATA}. Clusters below the same {@code
 * BASE}, which is one test's directory, get different templates. So their system identifiers
 * differ.
 */
public final class CachedInitdb {
    /** The system property that names another program, which a child JVM gets from its parent. */
    static final String PROPERTY = "matriarch.test.initdb";

    private static final String SCRIPT =
            """
            #!/bin/bash
            set -eu
            initdb='%s' cache=${0%%/*} data=${!#} options=("${@:1:$#-1}") key=
            for option in "${options[@]}"; do
                case $option in
                    --waldir*) exec "$initdb" "$@" ;;
                    --pwfile=*) key+=" $(<"${option#*=}")" ;;
                    *) key+=" $option" ;;
                esac
            done
            checksum() { cksum <<<"$1" | tr ' ' -; }

            clusters=$cache/clusters-$(checksum "${data%%/*/*}")
            echo >>"$clusters"
            template=$cache/template-$(checksum "$key $(wc -l <"$clusters")")
            if [ ! -d "$template" ]; then
                "$initdb" "${options[@]}" "$template.$$"
                mv -T "$template.$$" "$template"
            fi
            exec cp -a "$template/." "$data"
            """;

    private static String program = System.getProperty(PROPERTY, "");

    private CachedInitdb() {}

    /** The absolute path of the program. It and its templates are removed when the JVM exits. */
    public static synchronized String program() {
        if (program.isEmpty()) {
            try {
                program = install().toString();
            } catch (IOException e) {
                throw new UncheckedIOException("could not create the replacement for initdb", e);
            }
        }
        return program;
    }

    private static Path install() throws IOException {
        Path cache = UnfinishedCopyTest.own(Files.createTempDirectory("matriarch-initdb"));
        List<String> remove = List.of("rm", "-rf", cache.toString());
        Runtime.getRuntime().addShutdownHook(new Thread(() -> Programs.run(remove)));
        Path script = cache.resolve("initdb");
        Files.writeString(script, SCRIPT.formatted(Node.binaries().resolve("initdb")));
        return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
