package io.matriarch.spi.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lookup hangs until the test runs it. */
class HostResolverTest {
    private static final String HOST = "db1";
    private static final Duration NEVER = Duration.ofMinutes(10);

    private final Queue<Runnable> lookups = new ArrayDeque<>();
    private volatile long now;
    private Optional<InetAddress> inDns = Optional.empty();
    private HostResolver resolver = resolver(NEVER);

    private HostResolver resolver(Duration timeout) {
        return new HostResolver(
                new HostName.Environment(
                        host ->
                                new InetAddress[] {
                                    inDns.orElseThrow(
                                            () -> new UnknownHostException(host + ": SERVFAIL"))
                                },
                        lookups::add,
                        () -> now,
                        timeout,
                        () -> Duration.ofSeconds(1),
                        () -> Duration.ofHours(1)));
    }

    private static InetAddress address(int last) throws UnknownHostException {
        return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
    }

    private Resolution resolveAfter(Duration pause, InetAddress answer) {
        now += pause.toNanos();
        inDns = Optional.ofNullable(answer);
        CompletableFuture<Resolution> result = resolver.resolve(HOST);
        lookups.remove().run();
        return result.join();
    }

    private Resolution resolve(InetAddress answer) {
        return resolveAfter(Duration.ofSeconds(2), answer);
    }

    @Test
    void aFailedLookupKeepsTheLastAddressUntilThereIsANewOne() throws Exception {
        assertThat(resolve(address(1)).fallback()).isEmpty();
        assertThat(resolve(null).describe(HOST))
                .isEqualTo("\"db1\": SERVFAIL; using its last address 10.0.0.1");
        assertThat(resolver.failures()).containsOnlyKeys(HOST);

        assertThat(resolve(address(2)).addresses()).containsExactly(address(2));
        assertThat(resolver.failures()).isEmpty();
    }

    @Test
    void aNameThatNeverResolvedHasNoAddress() {
        assertThat(resolve(null).describe(HOST)).endsWith("no earlier address is known");
    }

    @Test
    void theLastAddressExpiresWithTheStaleTtl() throws Exception {
        resolve(address(1));
        assertThat(resolveAfter(Duration.ofMinutes(59), null).addresses()).hasSize(1);
        assertThat(resolveAfter(Duration.ofMinutes(2), null).addresses()).isEmpty();
    }

    @Test
    void anExpiredEntryOfJavasCacheIsAFailure() throws Exception {
        InetAddress cached = address(1);
        resolve(cached);
        assertThat(resolveAfter(Duration.ofMillis(900), cached).failure()).isEmpty();
        assertThat(resolveAfter(Duration.ofMillis(200), cached).fallback()).contains(cached);
        assertThat(resolve(address(1)).failure()).isEmpty();
    }

    @Test
    void onlyTheFirstCallerWaitsForALookupThatHangs() throws Exception {
        resolver = resolver(Duration.ofMillis(20));
        resolve(address(1));
        now += Duration.ofSeconds(2).toNanos();

        assertThat(resolver.resolve(HOST).join().fallback()).contains(address(1));
        assertThat(resolver.resolve(HOST)).isDone();
        assertThat(lookups).hasSize(1);

        // The late response is used, and the name still counts as slow.
        inDns = Optional.of(address(2));
        lookups.remove().run();
        assertThat(resolver.resolve(HOST).join().fallback()).contains(address(2));
    }

    @Test
    void withoutAnAddressOnlyAQuickCallerGivesUp() throws Exception {
        resolver = resolver(Duration.ofMillis(20));
        CompletableFuture<Resolution> waiting = resolver.resolve(HOST);
        assertThat(resolver.resolveQuickly(HOST).join().failure()).isPresent();
        assertThat(waiting).isNotDone();

        inDns = Optional.of(address(1));
        lookups.remove().run();
        assertThat(waiting.join().addresses()).containsExactly(address(1));
    }

    @Test
    void aNameThatIsNoLongerUsedIsNotReported() {
        resolve(null);
        now += Duration.ofMinutes(2).toNanos();
        assertThat(resolver.failures()).isEmpty();
    }

    @Test
    void onlyAChangeIsCounted() throws Exception {
        resolve(address(1));
        long before = resolver.changes();
        resolve(address(1));
        assertThat(resolver.changes()).isEqualTo(before);
        resolve(null);
        resolve(null);
        assertThat(resolver.changes()).isEqualTo(before + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "::1", "[fd00::1]"})
    void anAddressNeedsNoLookup(String host) throws Exception {
        assertThat(resolver.addresses(host)).containsExactly(InetAddress.getByName(host));
        assertThat(lookups).isEmpty();
    }

    @Test
    void anInvalidAddressIsAnError() {
        assertThatThrownBy(() -> resolver.addresses("::1::2"))
                .isInstanceOf(UnknownHostException.class);
    }
}
