package io.matriarch.postgres.server;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.matriarch.engine.model.CopyProgress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What is told of a copy, and who waits for that: nobody. */
class CopyMeterTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final CopyMeter.Pace QUICK =
            new CopyMeter.Pace(Duration.ofMillis(5), Duration.ofMillis(20), Duration.ofMillis(300));

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Logger logger = (Logger) LoggerFactory.getLogger(CopyMeter.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final CountDownLatch never = new CountDownLatch(1);

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void end() {
        never.countDown();
        logger.detachAppender(log);
        threads.shutdownNow();
    }

    @Test
    void aCopyThatStandsStillIsToldOnceAndGoesOn() {
        AtomicLong data = new AtomicLong(1000);
        try (CopyMeter meter =
                new CopyMeter(
                        "a copy",
                        givenUp -> new CopySize(data.get(), 24),
                        () -> OptionalLong.of(5000),
                        QUICK)) {
            meter.start(threads);
            eventually().until(() -> lines("a copy has made no progress").size() == 1);
            data.set(2000);
            eventually().until(() -> !lines("a copy: 2.0 kB of 4.9 kB").isEmpty());
            assertThat(meter.progress().orElseThrow().total()).hasValue(5024);
            eventually().until(() -> lines("a copy has made no progress").size() == 2);
        }
    }

    @Test
    void aSilentSourceHidesNothingButTheTotal() {
        try (CopyMeter meter =
                new CopyMeter(
                        "a copy",
                        givenUp -> new CopySize(1000, 0),
                        () -> {
                            hang();
                            return OptionalLong.of(1);
                        },
                        QUICK)) {
            meter.start(threads);
            eventually().until(() -> meter.progress().isPresent());
            assertThat(meter.progress()).contains(new CopyProgress(1000, OptionalLong.empty(), 0));
        }
    }

    @Test
    void nobodyWaitsForADiskThatHangs() {
        CountDownLatch measuring = new CountDownLatch(1);
        CopyMeter meter =
                new CopyMeter(
                        "a copy",
                        givenUp -> {
                            measuring.countDown();
                            hang();
                            return new CopySize(1, 1);
                        },
                        OptionalLong::empty,
                        QUICK);
        meter.start(threads);
        eventually().until(() -> measuring.getCount() == 0);
        assertThat(CompletableFuture.runAsync(meter::close, threads)).succeedsWithin(LIMIT);
        assertThat(meter.progress()).isEmpty();
    }

    @Test
    void whatLiesBehindLinksCountsOnce(@TempDir Path base) throws Exception {
        Path data = Files.createDirectories(base.resolve("data/pg_tblspc")).getParent();
        Path space = Files.createDirectory(base.resolve("space"));
        Path wal = Files.createDirectory(base.resolve("wal"));
        Files.writeString(data.resolve("PG_VERSION"), "15\n");
        Files.write(space.resolve("1"), new byte[500]);
        Files.write(wal.resolve("1"), new byte[70]);
        Files.createSymbolicLink(data.resolve("pg_wal"), wal);
        DataDirectory directory = new DataDirectory(data);
        assertThat(CopySize.of(directory, List.of(space), () -> false))
                .as("a tablespace to which no link leads yet")
                .isEqualTo(new CopySize(503, 70));
        Files.createSymbolicLink(data.resolve("pg_tblspc/16384"), space);
        assertThat(CopySize.of(directory, List.of(space), () -> false))
                .isEqualTo(new CopySize(503, 70));
        assertThat(CopySize.of(new DataDirectory(base.resolve("none")), List.of(), () -> false))
                .isEqualTo(new CopySize(0, 0));
    }

    private List<String> lines(String start) {
        return List.copyOf(log.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.startsWith(start))
                .toList();
    }

    private void hang() {
        try {
            never.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
