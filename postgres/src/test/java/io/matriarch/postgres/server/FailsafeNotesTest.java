package io.matriarch.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.BootClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What one daemon leaves to the next about failsafe mode. */
@Tag("real")
class FailsafeNotesTest {
    private static final Map<String, String> MEMBERS =
            Map.of("a", "http://a:8008/patroni", "b", "http://b:8008/patroni");

    @TempDir private Path base;

    @BeforeEach
    void aDataDirectory() throws Exception {
        Path data = Files.createDirectories(base.resolve("a").resolve("data"));
        Files.writeString(data.resolve("PG_VERSION"), "15\n");
    }

    private long agreed(Duration lasts) throws Exception {
        try (Node node = new Node(base, "a")) {
            long until = System.nanoTime() + lasts.toNanos();
            CompletableFuture<Boolean> noted = new CompletableFuture<>();
            node.ports().files().noteAgreement(new Agreement("b", until), noted::complete);
            assertThat(noted.get(60, TimeUnit.SECONDS)).isTrue();
            return until;
        }
    }

    private Optional<Agreement> inherited() throws Exception {
        try (Node next = new Node(base, "a")) {
            return next.ports().files().inheritedAgreement();
        }
    }

    private Path note() {
        return base.resolve("a").resolve("data").resolve(FailsafeNotes.AGREEMENT);
    }

    @Test
    void theNextDaemonKeepsTheWordOfTheLast() throws Exception {
        long start = System.nanoTime();
        long until = agreed(Duration.ofHours(1));
        Agreement word = inherited().orElseThrow();
        assertThat(word.leader()).isEqualTo("b");
        // A stall while the clocks are compared shifts the deadline.
        Duration error = Duration.ofMillis(100).plusNanos(System.nanoTime() - start);
        assertThat(word.until()).isCloseTo(until, within(error.toNanos()));
    }

    @Test
    void aWordThatHasRunOutBindsNobody() throws Exception {
        agreed(Duration.ofMillis(1));
        assertThat(inherited()).isEmpty();
    }

    /** The data come after the word, in place of whatever lay there. */
    @Test
    void aWordThatWasGivenBeforeTheDataWereCopiedOutlivesTheDaemon() throws Exception {
        try (Node source = new Node(base, "b");
                Node copy = new Node(base, "c")) {
            source.bootstrap();
            long until = System.nanoTime() + Duration.ofMinutes(5).toNanos();
            CompletableFuture<Boolean> noted = new CompletableFuture<>();
            copy.ports().files().noteAgreement(new Agreement("b", until), noted::complete);
            assertThat(noted.get(60, TimeUnit.SECONDS)).isTrue();
            copy.mustRun(
                    new PostgresAction.Clone(source.member(Role.PRIMARY), true, source.upstream()));
            copy.reopen();
            assertThat(copy.ports().files().inheritedAgreement().map(Agreement::leader))
                    .contains("b");
            // As pg_rewind does.
            Files.delete(copy.data().resolve(FailsafeNotes.AGREEMENT));
            copy.mustRun(new PostgresAction.Restart(Duration.ofMinutes(1)));
            copy.reopen();
            assertThat(copy.ports().files().inheritedAgreement().map(Agreement::leader))
                    .contains("b");
        }
    }

    /** A machine that has run for longer than the word was to last has outlived it. */
    @Test
    void afterARebootTheTimeSinceThenCounts() throws Exception {
        agreed(Duration.ofSeconds(1));
        String other = Files.readString(note()).replaceAll("[0-9a-f]{8}-", "00000000-");
        Files.writeString(note(), other);
        assertThat(inherited()).isEmpty();
        Duration uptime = Duration.ofNanos(BootClock.nanos());
        agreed(uptime.plusSeconds(60));
        other = Files.readString(note()).replaceAll("[0-9a-f]{8}-", "00000000-");
        Files.writeString(note(), other);
        assertThat(inherited()).isPresent();
    }

    @Test
    void theNextDaemonKnowsWhomToAsk() throws Exception {
        try (Node node = new Node(base, "a")) {
            assertThat(node.ports().files().inheritedFailsafe()).isEmpty();
            CompletableFuture<Boolean> noted = new CompletableFuture<>();
            node.ports().files().noteFailsafe(MEMBERS, noted::complete);
            assertThat(noted.get(60, TimeUnit.SECONDS)).isTrue();
        }
        try (Node next = new Node(base, "a")) {
            assertThat(next.ports().files().inheritedFailsafe()).isEqualTo(MEMBERS);
        }
    }
}
