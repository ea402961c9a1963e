package io.matriarch.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Data directories of a fork or of a newer version of PostgreSQL. */
@Tag("real")
@Tag("long")
class UnknownVersionTest {
    private static final int FORMAT = 8;

    @TempDir Path base;

    @Test
    void anUnknownFormatIsReadByPgControldata() throws Exception {
        try (Node node = stopped()) {
            String systemId = node.observe().systemId().orElseThrow();
            Path file = node.data().resolve("global/pg_control");
            ByteBuffer control =
                    ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
            int end =
                    IntStream.range(100, 512)
                            .filter(at -> control.getInt(at) == checksum(control, at))
                            .findFirst()
                            .orElseThrow();
            control.putInt(FORMAT, 0x50500514);
            Files.write(file, control.array());
            assertThat(node.observe().systemId()).as("the checksum is wrong").isEmpty();

            control.putInt(end, checksum(control, end));
            Files.write(file, control.array());
            assertThat(node.observe().systemId()).contains(systemId);
        }
    }

    @Test
    void aNewerVersionIsStartedWithAWarning() throws Exception {
        try (Node node = stopped();
                LogLines log =
                        new LogLines(Class.forName("io.matriarch.postgres.UntestedVersion"))) {
            Files.writeString(node.data().resolve("PG_VERSION"), "99\n");
            node.reopen();
            assertThat(log.lines()).singleElement().asString().contains("99 is untested");
            // The installed server refuses the configuration for version 19 and later.
            assertThat(node.run(new PostgresAction.StartPrimary(Standbys.LIMIT)))
                    .isInstanceOf(ActionResult.Failed.class);
            assertThat(node.serverLog())
                    .contains("unrecognized configuration parameter \"hosts_file\"");
        }
    }

    private Node stopped() throws Exception {
        Node node = new Node(base, "a");
        node.mustRun(new PostgresAction.Bootstrap());
        Standbys.stop(node, StopMode.FAST);
        return node;
    }

    private static int checksum(ByteBuffer control, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(control.array(), 0, length);
        return (int) checksum.getValue();
    }
}
