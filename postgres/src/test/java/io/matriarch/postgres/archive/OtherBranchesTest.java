package io.matriarch.postgres.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy has forked timeline 2 at 0/300000. A switchover has begun timeline 3 at 0/900100. */
class OtherBranchesTest {
    private static final int SEGMENT = 1 << 20;

    @TempDir Path data;

    @Test
    void onlyABranchFromAfterTheBackupCanBeTheClusters() throws IOException {
        Path wal = Files.createDirectory(data.resolve("pg_wal"));
        ByteBuffer segment = ByteBuffer.allocate(SEGMENT).order(ByteOrder.nativeOrder());
        Files.write(
                wal.resolve("000000030000000000000009"),
                segment.putInt(32, SEGMENT).putInt(36, 8192).array());
        Files.writeString(wal.resolve("00000003.history"), history("0/900100"));

        assertThat(unsettledAfterBackupAt("0/200000")).containsExactly(2);
        assertThat(unsettledAfterBackupAt("0/500000")).isEmpty();
    }

    private Set<Integer> unsettledAfterBackupAt(String position) throws IOException {
        return new OtherBranches(
                        "000000020000000000000003"::equals,
                        timeline -> Optional.of(history("0/300000")),
                        data,
                        new WalDirectory.Position(1, Lsn.parse(position)),
                        3)
                .unsettled(Optional.empty());
    }

    private static String history(String switchpoint) {
        return "1\t" + switchpoint + "\tno recovery target specified\n";
    }
}
