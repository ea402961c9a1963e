package io.matriarch.postgres.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.postgres.os.MountPoints;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MountPointsTest {
    @Test
    void findsOnlyMountsBelowTheDirectory() {
        String mountinfo =
                """
                21 1 8:1 / / rw - ext4 /dev/sda1 rw
                30 21 8:2 / /srv/my\\040data rw - ext4 /dev/sda2 rw
                31 30 8:3 / /srv/my\\040data/pg_wal rw shared:1 - xfs /dev/sda3 rw
                32 21 8:4 / /srv/my\\040data2/log rw - xfs /dev/sda4 rw
                """;
        assertThat(MountPoints.inside(Path.of("/srv/my data"), mountinfo))
                .containsExactly("/srv/my data/pg_wal");
    }
}
