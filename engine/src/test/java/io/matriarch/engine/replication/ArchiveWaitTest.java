package io.matriarch.engine.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.ArchiveNeed;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchiveWaitTest {
    private static final long TICK_MILLIS = 100;
    private static final long NEVER = -1;

    private ArchiveWait wait = new ArchiveWait.OfStandby();
    private Optional<Duration> timeout = Optional.empty();
    private Optional<String> leader = Optional.of("a");
    private boolean delivered;
    private boolean replaying;
    private boolean streaming;
    private long now;
    private long requests;

    @ParameterizedTest
    @CsvSource({
        "NONE, , 0",
        "UNACKNOWLEDGED_COMMITS, , 2000",
        "UNACKNOWLEDGED_COMMITS, 7, 7000",
        "COMMITS_AFTER_SNAPSHOT, , -1",
        "COMMITS_AFTER_SNAPSHOT, 7, 7000",
        "ANY_COMMIT, , -1",
        "ANY_COMMIT, 7, -1"
    })
    void aPromotionGivesUpOnAHungRequest(ArchiveNeed need, Integer seconds, long afterMillis) {
        wait = new ArchiveWait.OfPromotion(need);
        timeout = Optional.ofNullable(seconds).map(Duration::ofSeconds);
        assertThat(request(600_000, false)).isEqualTo(afterMillis);
    }

    @Test
    void failingRequestsOfAPromotionShareOneTimeout() {
        wait = new ArchiveWait.OfPromotion(ArchiveNeed.UNACKNOWLEDGED_COMMITS);
        assertThat(request(800, false)).isEqualTo(NEVER);
        assertThat(request(800, false)).isEqualTo(NEVER);
        assertThat(request(800, false)).isEqualTo(400);
        assertThat(idle(600_000)).isEqualTo(NEVER);
    }

    @Test
    void aPromotionReadsASlowArchiveToItsEnd() {
        wait = new ArchiveWait.OfPromotion(ArchiveNeed.UNACKNOWLEDGED_COMMITS);
        for (int segment = 0; segment < 10; segment++) {
            assertThat(request(1500, false)).isEqualTo(NEVER);
            delivered = true;
            assertThat(request(30_000, true)).isEqualTo(NEVER);
            delivered = true;
        }
        assertThat(request(600_000, true)).isEqualTo(60_000);
    }

    @Test
    void aStandbyWithoutAnotherSourceWaitsLongerEachTime() {
        for (long expected : new long[] {2000, 4000, 8000}) {
            assertThat(request(9000, false)).isEqualTo(expected);
            assertThat(idle(60_000)).isEqualTo(ArchiveWait.OfStandby.PAUSE.toMillis());
        }
        assertThat(request(9000, false)).isEqualTo(NEVER);
    }

    @Test
    void streamingOrANewLeaderResetsTheTimeout() {
        request(9000, false);
        streaming = true;
        idle(60_000);
        streaming = false;
        assertThat(request(9000, false)).isEqualTo(2000);
        idle(60_000);
        leader = Optional.of("b");
        assertThat(request(9000, false)).isEqualTo(2000);
    }

    @Test
    void aStandbyReplaysItsOwnWalWithoutTheArchive() {
        request(9000, false);
        replaying = true;
        assertThat(idle(600_000)).isEqualTo(NEVER);
        replaying = false;
        assertThat(idle(60_000)).isEqualTo(ArchiveWait.OfStandby.PAUSE.toMillis());
    }

    /** Runs a request for this long. Returns when it was cancelled. */
    private long request(long millis, boolean transfers) {
        requests++;
        for (long age = 0; age <= millis; age += TICK_MILLIS) {
            Duration stalled = Duration.ofMillis(transfers ? 0 : age);
            if (skips(
                    Optional.of(
                            new ArchiveWait.Request(requests, stalled, Duration.ofMillis(age))))) {
                return age;
            }
        }
        return NEVER;
    }

    /** Returns when the archive is read again. */
    private long idle(long millis) {
        for (long time = TICK_MILLIS; time <= millis; time += TICK_MILLIS) {
            if (!skips(Optional.empty())) {
                return time;
            }
        }
        return NEVER;
    }

    private boolean skips(Optional<ArchiveWait.Request> request) {
        now += Duration.ofMillis(TICK_MILLIS).toNanos();
        ArchiveWait.Facts facts =
                new ArchiveWait.Facts(
                        now, timeout, request, delivered, replaying, streaming, leader);
        delivered = false;
        return wait.skips(facts);
    }
}
