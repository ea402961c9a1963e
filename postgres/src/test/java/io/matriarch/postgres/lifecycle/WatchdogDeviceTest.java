package io.matriarch.postgres.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.config.WatchdogConfig.Mode;
import io.matriarch.postgres.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The watchdog device, with {@code driver: testing}. The configured {@code ttl} is 30 s. */
@Tag("real")
@Tag("long")
class WatchdogDeviceTest {
    @TempDir Path base;

    private Path device() {
        return base.resolve("watchdog");
    }

    private WatchdogConfig config(Mode mode, int safetyMargin) {
        return new WatchdogConfig(mode, device().toString(), safetyMargin, true);
    }

    private GuardedPrimary primary(int safetyMargin) throws IOException {
        Files.createFile(device());
        Node node = new Node(base, "a");
        node.watchdog = config(Mode.REQUIRED, safetyMargin);
        return new GuardedPrimary(node);
    }

    /** Without keepalives. */
    private String commands() throws IOException {
        return Files.readString(device()).replaceAll("(?<=[\nV])1+", "");
    }

    @Test
    void theTimeoutFollowsTheGrantedLease() throws Exception {
        try (GuardedPrimary primary = primary(5)) {
            primary.renew(20);
            primary.renew(20);
            assertThat(commands()).isEqualTo("Ctimeout=15\n");

            primary.renew(120);
            assertThat(commands()).isEqualTo("Ctimeout=15\nCtimeout=115\n");

            primary.guardian.release();
            primary.reload(config(Mode.REQUIRED, -1));
            primary.renew(40);
            assertThat(commands()).endsWith("Ctimeout=115\nVCtimeout=20\n");
        }
    }

    @Test
    void modeOffClosesAnOpenDevice() throws Exception {
        try (GuardedPrimary primary = primary(5)) {
            primary.renew(30);
            primary.reload(config(Mode.OFF, 5));
            primary.renew(30);
            primary.renew(30);
            assertThat(device()).content().endsWith("V");
        }
    }

    @Test
    void aGrantedLeaseThatIsTooShortForARequiredDevicePreventsWrites() throws Exception {
        try (GuardedPrimary primary = primary(5)) {
            primary.renew(6);
            assertThat(primary.guardian.engage()).get().asString().contains("too short");
        }
    }

    @Test
    void theServerIsShutDownBeforeTheDeviceFires() throws Exception {
        try (GuardedPrimary primary = primary(18)) {
            primary.renew(30);
            primary.guardian.close();

            await().atMost(Duration.ofSeconds(12))
                    .until(() -> Files.readString(device()).endsWith("V"));
            assertThat(primary.postmaster.alive()).isFalse();
            assertThat(primary.node.serverLog()).contains("received fast shutdown request");
        }
    }
}
