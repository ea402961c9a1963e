package io.matriarch.postgres.rewind;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.wal.WalDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real")
@Tag("version-dependent")
class CrashRecovererTest {
    @TempDir Path base;

    /**
     * A rewind can bring a segment without a status. The archive may have another version of it.
     */
    @Test
    void aRecoveryKeepsAllSegmentsAndMarksNoneForTheArchiver() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.parameters.put("wal_keep_size", "16MB");
            a.parameters.put("archive_mode", "on");
            a.parameters.put("archive_command", "true");
            a.reopen();
            a.bootstrap();
            Path archived = archiveSegment(a);
            Path withoutStatus = archiveSegment(a);
            Files.delete(WalDirectory.status(withoutStatus, "done"));
            archiveSegment(a);
            archiveSegment(a);
            a.postmaster().kill();
            eventually().until(() -> !a.observe().postmasterAlive());

            a.mustRun(new PostgresAction.CrashRecovery());

            assertThat(archived).exists();
            assertThat(WalDirectory.status(archived, "done")).exists();
            assertThat(withoutStatus).exists();
            assertThat(WalDirectory.status(withoutStatus, "ready")).doesNotExist();
        }
    }

    private static Path archiveSegment(Node node) throws Exception {
        node.sql("SELECT pg_create_restore_point('any')");
        String name = node.sql("SELECT pg_walfile_name(pg_switch_wal())");
        Path segment = WalDirectory.path(node.data()).resolve(name);
        eventually().until(() -> Files.exists(WalDirectory.status(segment, "done")));
        return segment;
    }
}
