package io.matriarch.daemon.wiring;

import static io.matriarch.daemon.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** The notifications for systemd. MigratedServiceTest has the real one. */
class ServiceManagerTest {

    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();

    private long count(String state) {
        return sent.toString(StandardCharsets.US_ASCII).lines().filter(state::equals).count();
    }

    @Test
    void aLaneThatStandsStillGivesNoSignOfLife() throws Exception {
        CountDownLatch stuck = new CountDownLatch(1);
        try (ServiceManager manager = new ServiceManager(Optional.of(sent), "60000");
                DecisionLane decision = new DecisionLane()) {
            manager.running(decision);
            eventually().until(() -> count("WATCHDOG=1") > 3);
            assertThat(sent.toString(StandardCharsets.US_ASCII)).startsWith("READY=1\n");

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
    }

    @Test
    void aReloadIsConfirmed() {
        try (ServiceManager manager = new ServiceManager(Optional.of(sent), "")) {
            manager.reloaded();
            eventually().until(() -> count("READY=1") == 1);
        }
        assertThat(sent.toString(StandardCharsets.US_ASCII))
                .matches("RELOADING=1\nMONOTONIC_USEC=\\d+\nREADY=1\n");
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
