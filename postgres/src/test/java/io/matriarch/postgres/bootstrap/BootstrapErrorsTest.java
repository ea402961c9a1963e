package io.matriarch.postgres.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real")
class BootstrapErrorsTest {
    @TempDir Path base;

    @Test
    void md5AsAnOptionOfInitdbWorksWithScramRules() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.initdbOptions = List.of("--auth-host=md5", "--auth-local=peer", "--no-sync");
            a.hba = a.rules;
            a.parameters.put("password_encryption", "scram-sha-256");
            a.reopen();

            a.mustRun(new PostgresAction.Bootstrap());

            assertThat(a.sql("SELECT count(*) FROM pg_authid WHERE rolpassword LIKE 'SCRAM%'"))
                    .isEqualTo("3");
        }
    }

    /** Root can write anywhere, so a directory takes the place of the file that it would write. */
    @Test
    void thePasswordForInitdbIsNotWrittenBesideTheDataDirectory() throws Exception {
        try (Node a = new Node(base, "a")) {
            Files.createDirectories(a.data().resolveSibling("data.pwfile.new").resolve("taken"));

            a.mustRun(new PostgresAction.Bootstrap());

            assertThat(a.data().getParent()).isDirectoryNotContaining("glob:**/.matriarch-*");
        }
    }

    @Test
    void theErrorOfInitdbIsQuoted() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.initdbOptions = List.of("--waldir=/proc/wal", "--no-sync");
            a.reopen();

            assertThat(a.run(new PostgresAction.Bootstrap()).describe())
                    .contains("initdb: error: could not create directory \"/proc/wal\"");
        }
    }

    @Test
    void onlyTheNextDaemonReportsTheErrorOfABootstrap() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.postBootstrap = Optional.of("sh -c 'echo no such extension; exit 7'");
            assertThat(a.run(new PostgresAction.Bootstrap()).succeeded()).isFalse();

            a.reopen();
            assertThat(a.observe().problem())
                    .startsWith("the last bootstrap failed at ")
                    .endsWith("post_bootstrap script failed with exit code 7");

            a.reopen();
            assertThat(a.observe().problem()).isEmpty();
        }
    }
}
