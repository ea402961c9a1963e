package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A primary whose files were deleted hands over, and keeps the files that are left. */
@Tag("real")
@Tag("long")
class PrimaryWithoutDataTest {
    private static final String CONTROL = "global/pg_control";

    /** The offset of the format version in pg_control. */
    private static final int FORMAT = 8;

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void aPrimaryWithOneFileLeftHandsOver() throws Exception {
        Node first = cluster.start(Plans.synchronous().withMembers(2));
        Node second = cluster.awaitSynchronous(first, cluster.others(first));
        first.commitRows("before");

        keepOnly(first, "postgresql.base.conf");
        awaitHandover(first, second);
        assertThat(first.dataDirectory().resolve("postgresql.base.conf")).exists();

        assertThat(first.request("POST", "/reinitialize", "{}").statusCode()).isEqualTo(200);
        cluster.awaitSynchronous(second, List.of(first));

        keepOnly(second, CONTROL);
        awaitHandover(second, first);
        assertThat(second.dataDirectory().resolve(CONTROL)).exists();
    }

    @Test
    void aMissingControlFileCausesAFailoverButAFailingPgControldataDoesNot() throws Throwable {
        Node primary = cluster.start(Plans.asynchronous().withMembers(2));
        Node standby = cluster.others(primary).get(0);
        primary.commitRows("before");
        cluster.awaitReplication(primary, List.of(standby));
        Path control = primary.dataDirectory().resolve(CONTROL);

        // The daemon leaves an unknown format to pg_controldata, which rejects this file.
        try (RandomAccessFile file = new RandomAccessFile(control.toFile(), "rw")) {
            file.seek(FORMAT);
            file.writeInt(Integer.MAX_VALUE);
        }
        cluster.during(Duration.ofSeconds(9), () -> assertThat(primary.isPrimary()).isTrue());

        Files.delete(control);
        primary.killPostmaster();
        awaitHandover(primary, standby);
        assertThat(primary.dataDirectory().resolve("base/1")).isNotEmptyDirectory();
    }

    private void awaitHandover(Node from, Node to) throws Exception {
        assertThat(cluster.awaitPrimary(List.of(to)).rows("before")).isEqualTo(TestCluster.ROWS);
        assertThat(from.isPrimary()).isFalse();
        assertThat(from.logLines("[rule 420]")).isNotEmpty();
    }

    /** The files are moved, because deleting them one by one would race with the server. */
    private void keepOnly(Node node, String file) throws IOException {
        Path data = node.dataDirectory();
        Path kept = data.resolve(file);
        Path trash = Files.createTempDirectory(cluster.lab().directory(), "trash");
        for (Path directory = kept.getParent();
                directory.startsWith(data);
                directory = directory.getParent()) {
            try (Stream<Path> entries = Files.list(directory)) {
                for (Path entry : entries.filter(each -> !kept.startsWith(each)).toList()) {
                    Files.move(entry, trash.resolve(entry.getFileName()));
                }
            }
        }
    }
}
