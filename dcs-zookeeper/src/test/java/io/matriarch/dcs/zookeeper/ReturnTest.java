package io.matriarch.dcs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Where the library is sent after a failure. */
class ReturnTest {
    private final AtomicInteger knocks = new AtomicInteger();

    /** Three servers that nobody connects to, after a first attempt, which knocks nowhere. */
    private Hosts hosts(Predicate<InetSocketAddress> away) {
        Hosts hosts =
                new Hosts(
                        Stream.of(1, 2, 3)
                                .map(port -> new InetSocketAddress("127.0.0.1", port))
                                .toList(),
                        new Connection.Terms(Duration.ofSeconds(6), Duration.ofSeconds(1)),
                        System::nanoTime,
                        (server, again) -> {},
                        server -> {
                            knocks.incrementAndGet();
                            return away.test(server);
                        });
        hosts.next(0);
        assertThat(knocks).hasValue(0);
        return hosts;
    }

    @Test
    void theFirstServerThatIsBackIsTried() {
        Hosts hosts = hosts(server -> knocks.get() < 7 || server.getPort() != 2);
        assertThat(hosts.next(0).getPort()).isEqualTo(2);
    }

    @Test
    void aServerThatIsAwayIsSkipped() {
        Hosts hosts = hosts(server -> server.getPort() == 2);
        assertThat(Stream.generate(() -> hosts.next(0).getPort()).limit(6)).containsOnly(1, 3);
    }

    @Test
    void theLibraryIsNotHeldForEver() {
        hosts(server -> true).next(0);
        assertThat(knocks).hasValue(3 * Hosts.LAPS);
    }
}
