package io.matriarch.dcs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Where the library is sent after a failure, and whether without its nap. */
class ReturnTest {
    private final AtomicInteger knocks = new AtomicInteger();
    private final AtomicInteger hurries = new AtomicInteger();
    private final AtomicLong now = new AtomicLong();
    private final List<Long> timeouts = new ArrayList<>();
    private Optional<Duration> slowAttempt = Optional.empty();

    /** Three servers that nobody connects to, after a first attempt, which knocks nowhere. */
    private Hosts hosts(Predicate<InetSocketAddress> away) {
        Hosts hosts =
                new Hosts(
                        Stream.of(1, 2, 3)
                                .map(port -> new InetSocketAddress("127.0.0.1", port))
                                .toList(),
                        new Connection.Terms(Duration.ofSeconds(6), Duration.ofSeconds(1)),
                        slowAttempt,
                        now::get,
                        (server, again) -> {},
                        server -> {
                            knocks.incrementAndGet();
                            return away.test(server);
                        },
                        hurries::incrementAndGet,
                        timeout -> timeouts.add(timeout.toSeconds()));
        hosts.next(0);
        assertThat(knocks).hasValue(0);
        return hosts;
    }

    @Test
    void aLongerTimeoutIsRequestedOnlyAfterAMajorityHasTimedOut() {
        Hosts hosts = hosts(server -> false);
        failAfter(hosts, 1);
        assertThat(timeouts).isEmpty();
        failAfter(hosts, 1, 1, 1);
        assertThat(timeouts).containsExactly(2L);
    }

    @Test
    void theNextHandleDoublesTheTimeoutAgainAndUsesTheUsualOneLater() {
        slowAttempt = Optional.of(Duration.ofSeconds(2));
        Hosts hosts = hosts(server -> false);
        failAfter(hosts, 2, 2);
        assertThat(timeouts).containsExactly(4L);
        assertThat(hosts.size()).isEqualTo(6);
    }

    @Test
    void afterAConnectionTheUsualTimeoutIsDoubled() {
        slowAttempt = Optional.of(Duration.ofSeconds(4));
        Hosts hosts = hosts(server -> false);
        hosts.onConnected();
        failAfter(hosts, 1, 1, 1, 1, 1, 1);
        assertThat(timeouts).containsExactly(2L);
    }

    private void failAfter(Hosts hosts, int... seconds) {
        for (int length : seconds) {
            now.addAndGet(Duration.ofSeconds(length).toNanos());
            hosts.next(0);
        }
    }

    @Test
    void theFirstServerThatIsBackIsTriedAtOnceButOnlyAFewTimes() {
        Hosts hosts = hosts(server -> knocks.get() < 7 || server.getPort() != 2);
        assertThat(hosts.next(0).getPort()).isEqualTo(2);
        assertThat(hurries).hasValue(1);
        for (int i = 0; i < 10; i++) {
            hosts.next(0);
        }
        assertThat(hurries).hasValue(Hosts.HURRIED);
    }

    @Test
    void serversThatAreThereAndFailAreNotHurried() {
        Hosts hosts = hosts(server -> server.getPort() == 2);
        assertThat(Stream.generate(() -> hosts.next(0).getPort()).limit(6)).containsOnly(1, 3);
        assertThat(hurries).hasValue(0);
    }

    @Test
    void afterSilenceAFewAttemptsBeginAtOnce() {
        Hosts hosts = hosts(server -> false);
        for (int silences = 1; silences <= 2; silences++) {
            now.addAndGet(Duration.ofSeconds(silences).toNanos());
            for (int i = 0; i < 10; i++) {
                hosts.next(0);
                now.addAndGet(Duration.ofMillis(100).toNanos());
            }
            assertThat(hurries).hasValue(silences * Hosts.HURRIED);
        }
    }

    @Test
    void theLibrarysOwnNapIsNoSilence() {
        Hosts hosts = hosts(server -> false);
        for (int i = 0; i < 3; i++) {
            hosts.next(0);
            now.addAndGet(Duration.ofMillis(1_100).toNanos());
        }
        assertThat(hurries).hasValue(0);
    }

    @Test
    void onlyAConnectionThatHasLastedIsReplacedAtOnce() {
        Hosts hosts = hosts(server -> false);
        hosts.onConnected();
        hosts.next(0);
        assertThat(hurries).hasValue(0);
        hosts.onConnected();
        now.addAndGet(Duration.ofMinutes(1).toNanos());
        hosts.next(0);
        assertThat(hurries).hasValue(1);
    }

    @Test
    void theLibraryIsNotHeldForEver() {
        hosts(server -> true).next(0);
        assertThat(knocks).hasValue(3 * Hosts.LAPS);
    }

    @Test
    void theNapOfThisReleaseOfTheLibraryCanBeSkipped() {
        assertThat(Nap.FIRST.orElseThrow().getType()).isEqualTo(boolean.class);
    }
}
