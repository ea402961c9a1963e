package io.matriarch.postgres.diagnostics;

import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.diagnostics.Diagnoses.awaitEmpty;
import static io.matriarch.postgres.diagnostics.Diagnoses.awaitPresent;
import static io.matriarch.postgres.diagnostics.Diagnoses.observeAndDiagnose;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The standby runs a private copy of PostgreSQL, whose files are replaced as by a package. */
@Tag("real")
@Tag("long")
class MinorUpdateTest {
    private static final String RECEIVER = "libpqwalreceiver.so";

    @TempDir Path base;

    @Test
    void aStandbyThatCannotLoadItsWalReceiverNeedsOneRestart() throws Exception {
        Path installed = Node.binaries().resolve("postgres");
        Path program = relocated(installed);
        Path library = configured("--pkglibdir").resolve(RECEIVER);
        copyInstallation(installed, library.getParent());
        try (Node primary = Diagnoses.node(base, "a");
                Node standby = Diagnoses.node(base, "b")) {
            primary.bootstrap();
            standby.programs = Map.of("postgres", program.toString());
            Standbys.cloneFrom(primary, standby);
            Cluster cluster = new Cluster(primary).with(standby);
            eventually().until(() -> Standbys.status(standby).streaming());
            assertThat(observeAndDiagnose(standby).evidence(Fault.Kind.REPLACED_PROGRAMS))
                    .isEmpty();

            replace(program, "#!/bin/sh\necho 'postgres (PostgreSQL) 99.1'\n".getBytes(UTF_8));
            replace(relocated(library), "cannot be loaded".getBytes(UTF_8));
            assertThat(evidence(standby, Fault.Kind.UNUSABLE_PROGRAMS)).contains("99.1");

            primary.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_replication");
            eventually()
                    .during(Duration.ofSeconds(10))
                    .failFast(() -> needsRestart(cluster, standby))
                    .until(() -> true);
            assertThat(awaitPresent(standby, ServerDiagnostics::replication).error())
                    .contains("FATAL: could not load library", RECEIVER);

            replace(program, Files.readAllBytes(installed));
            assertThat(evidence(standby, Fault.Kind.REPLACED_PROGRAMS))
                    .contains("(PostgreSQL) " + standby.major());
            eventually().until(() -> needsRestart(cluster, standby));

            // A real new library can be loaded by the new program.
            replace(relocated(library), Files.readAllBytes(library));
            standby.mustRun(new PostgresAction.Restart(Standbys.LIMIT));
            assertThat(standby.ports().observation().needsRestartToStream()).isFalse();
            eventually().until(() -> Standbys.status(standby).streaming());
            awaitEmpty(standby, it -> it.evidence(Fault.Kind.REPLACED_PROGRAMS));
        }
    }

    private static String evidence(Node node, Fault.Kind kind) {
        return awaitPresent(node, it -> it.evidence(kind));
    }

    private static boolean needsRestart(Cluster cluster, Node standby) {
        observeAndDiagnose(standby);
        cluster.apply(standby, Map.of());
        return standby.ports().observation().needsRestartToStream();
    }

    /** PostgreSQL finds its other directories relative to its program. */
    private void copyInstallation(Path program, Path libraries) throws Exception {
        replace(relocated(program), Files.readAllBytes(program));
        for (Path directory : List.of(libraries, configured("--sharedir"))) {
            Files.createDirectories(relocated(directory));
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    Files.createSymbolicLink(relocated(file), file);
                }
            }
        }
    }

    private Path relocated(Path file) {
        return base.resolve("root").resolve(file.getRoot().relativize(file));
    }

    private static Path configured(String option) throws IOException {
        Process process =
                new ProcessBuilder(Node.binaries().resolve("pg_config").toString(), option).start();
        return Path.of(process.inputReader().readLine());
    }

    /** A rename replaces a symbolic link, and leaves the installed file unchanged. */
    private static void replace(Path file, byte[] content) throws IOException {
        Path next = Files.createDirectories(file.getParent()).resolve("next");
        Files.write(next, content);
        Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
