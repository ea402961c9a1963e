package io.matriarch.cli.generate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemdUnitTest {
    private static final String FORMER =
            """
            [Unit]
            After=etcd.service
            [Service]
            Type=simple
            User=postgres
            EnvironmentFile = -/etc/patroni_env.conf
            #ExecStartPre=/bin/false
            ExecStartPre=+/sbin/modprobe \\
                softdog
            ExecStart=/usr/bin/patroni \\
                --option=1 /etc/patroni.yml
            TimeoutSec=30
            Restart=no
            [Install]
            Alias=patroni.service

            # /etc/systemd/system/patroni.service.d/override.conf
            [Service]
            User=dba
            LimitMEMLOCK=infinity
            """;

    @TempDir private Path directory;

    @Test
    void waitsForTheVolumesOfWalAndTablespaces() {
        Map<String, Object> basebackup =
                Map.of("waldir", "/wal", "tablespace-mapping", "/old\\=1=/new", "label", "/a");
        Map<String, Object> config =
                Map.of(
                        "postgresql",
                        Map.of("data_dir", "/data", "basebackup", basebackup),
                        "bootstrap",
                        Map.of("initdb", List.of("data-checksums", Map.of("waldir", "/first"))));
        assertThat(SystemdUnit.mounts(config).split("[= ]"))
                .containsExactlyInAnyOrder("RequiresMountsFor", "/data", "/wal", "/new", "/first");
    }

    private String generated(String former, Optional<String> user) throws IOException {
        Path file = Files.writeString(directory.resolve("unit"), former);
        Map<String, Object> config =
                Map.of(
                        "postgresql",
                        Map.of("data_dir", "/srv/100% $data"),
                        "raft",
                        Map.of("data_dir", "relative"));
        return new SystemdUnit("/bin/matriarch", "/etc/$x.yml", config, user)
                .text(FormerUnit.read(file));
    }

    @Test
    void dropsTheGuardOfTheMigration() throws IOException {
        String guard =
                "[Unit]\nAssertPathExists=!/etc/systemd/system/multi-user.target.wants/matriarch.service\n";

        assertThat(generated(FORMER + guard, Optional.empty()))
                .isEqualTo(generated(FORMER, Optional.empty()));
    }

    @Test
    void keepsTheEnvironmentOfTheFormerUnitButNotItsSupervision() throws IOException {
        String unit = generated(FORMER, Optional.empty());
        assertThat(unit.lines())
                .containsSubsequence(
                        "RequiresMountsFor=\"/srv/100%% $data\"",
                        "After=etcd.service",
                        "[Service]",
                        "User=dba",
                        "ExecStart=/bin/matriarch run /etc/$$x.yml",
                        "LimitMEMLOCK=8M",
                        "EnvironmentFile=-/etc/patroni_env.conf",
                        "ExecStartPre=+/sbin/modprobe  softdog",
                        "LimitMEMLOCK=infinity",
                        "[Install]")
                .doesNotContain("Type=simple", "TimeoutSec=30", "Restart=no", "User=postgres");
        assertThat(unit).doesNotContain("/bin/false", "bin/patroni", "--option", "Alias");
        assertThat(generated("\uFEFF" + FORMER.replace("\n", "\r\n"), Optional.empty()))
                .isEqualTo(unit);
        assertThat(generated(FORMER, Optional.of("other")))
                .contains("User=other")
                .doesNotContain("dba");
    }

    @Test
    void refusesWhatWouldNotWork() {
        assertThatThrownBy(() -> generated("", Optional.empty()))
                .hasMessageContaining("has no [Service] section");
        assertThatThrownBy(
                        () -> generated(FORMER + "EnvironmentFile=/etc/%i.env", Optional.empty()))
                .hasMessageStartingWith("EnvironmentFile in the former unit contains %i");
    }
}
