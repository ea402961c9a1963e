package io.matriarch.postgres.conf;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Role;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.server.ServerParts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data directory has only the version file of PostgreSQL 19. No server reads the result. */
@Tag("real")
class HostsFileTest {
    @Test
    void theFileFollowsTheRoleFromVersion19On(@TempDir Path base) throws IOException {
        try (Node node = new Node(base, "a")) {
            node.roleHosts =
                    Map.of(
                            "primary",
                            List.of("rw rw.crt rw.key"),
                            "replica",
                            List.of("ro ro.crt ro.key"));
            Path hosts = node.data().resolve("pg_hosts.conf");

            ConfigFiles files = files(node, "18");
            files.write(Role.PRIMARY, Recovery.NONE);
            assertThat(hosts).doesNotExist();
            assertThat(files.written("hosts_file")).isEmpty();

            files = files(node, "19");
            files.write(Role.PRIMARY, Recovery.NONE);
            assertThat(files.written("hosts_file")).contains(hosts.toString());
            assertThat(hosts).content().endsWith("\nrw rw.crt rw.key\n");
            assertThat(files.writeEach(Role.PRIMARY, Recovery.NONE).changed()).isFalse();
            assertThat(files.writeEach(Role.REPLICA, Recovery.NONE).changed()).isTrue();

            files.paths().saveBackups();
            Files.delete(hosts);
            files.paths().restoreBackups();
            assertThat(hosts).content().endsWith("\nro ro.crt ro.key\n");
        }
    }

    private static ConfigFiles files(Node node, String version) throws IOException {
        ServerParts parts = new ServerParts(node);
        parts.installation.get().files().createDirectory(node.data());
        parts.installation.get().files().write(node.data().resolve("PG_VERSION"), version);
        return new ConfigFiles(
                parts.installation, parts.tracker, parts.dcs, parts.overrides, parts.memberFiles);
    }
}
