package io.matriarch.daemon.wiring;

import static io.matriarch.daemon.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What systemd hears, with a script that writes it down in place of the program. */
class ServiceManagerTest {

    @TempDir private Path folder;

    private Path heard;

    private ServiceManager manager(String patience) throws Exception {
        heard = folder.resolve("heard");
        Path program = folder.resolve("notify");
        Files.writeString(program, "#!/bin/sh\nexec >>'" + heard + "'\ncat\necho ended\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return ServiceManager.of(
                Map.of("NOTIFY_SOCKET", "/nowhere", "WATCHDOG_USEC", patience),
                Optional.of(program));
    }

    private long count(String state) throws Exception {
        return Files.exists(heard)
                ? Files.readAllLines(heard).stream().filter(state::equals).count()
                : 0;
    }

    @Test
    void aLaneThatStandsStillGivesNoSignOfLife() throws Exception {
        CountDownLatch stuck = new CountDownLatch(1);
        try (ServiceManager manager = manager("60000");
                DecisionLane decision = new DecisionLane()) {
            manager.running(decision);
            eventually().until(() -> count("WATCHDOG=1") > 3);
            assertThat(Files.readAllLines(heard).get(0)).isEqualTo("READY=1");

            CountDownLatch reached = new CountDownLatch(1);
            decision.execute(
                    () -> {
                        reached.countDown();
                        awaitQuietly(stuck);
                    });
            reached.await();
            manager.stopping();
            eventually().until(() -> count("STOPPING=1") == 1);
            long before = count("WATCHDOG=1");
            eventually().during(Duration.ofMillis(200)).until(() -> count("WATCHDOG=1") == before);
            stuck.countDown();
            eventually().until(() -> count("WATCHDOG=1") > before);
        }
        eventually().until(() -> count("ended") == 1);
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
