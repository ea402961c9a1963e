package io.matriarch.postgres.server;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.matriarch.postgres.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What one daemon leaves to the next about its lease. */
@Tag("real")
class LeaseNoteTest {
    @TempDir private Path base;

    @BeforeEach
    void aDataDirectory() throws Exception {
        for (String name : new String[] {"a", "b"}) {
            Path data = Files.createDirectories(base.resolve(name).resolve("data"));
            Files.writeString(data.resolve("PG_VERSION"), "15\n");
        }
    }

    @Test
    void theNextDaemonInheritsTheEndOfTheProof() throws Exception {
        long start = System.nanoTime();
        long end = armed("a", Duration.ofHours(1));
        try (Node next = new Node(base, "a")) {
            assertThat(next.ports().fencing().inheritedLease()).isPresent();
            // A stall while the clocks are compared makes the deadline earlier.
            Duration error = Duration.ofMillis(100).plusNanos(System.nanoTime() - start);
            assertThat(next.ports().fencing().inheritedLease().getAsLong())
                    .isCloseTo(end, within(error.toNanos()))
                    .isLessThanOrEqualTo(end);
        }
    }

    @Test
    void aLeaseThatWasGivenUpIsNotInherited() throws Exception {
        armed("a", Duration.ofHours(1));
        try (Node next = new Node(base, "a")) {
            next.ports().fencing().inheritedLease();
            next.ports().fencing().disarm();
            eventually().until(() -> !Files.exists(note("a")));
            assertThat(next.ports().fencing().inheritedLease()).isEmpty();
        }
    }

    @Test
    void aCopyOfTheFileSaysNothingAboutAnotherMember() throws Exception {
        armed("a", Duration.ofHours(1));
        Files.copy(note("a"), note("b"));
        try (Node other = new Node(base, "b")) {
            assertThat(other.ports().fencing().inheritedLease()).isEmpty();
        }
    }

    @Test
    void aFileOfBeforeAReboot() throws Exception {
        armed("a", Duration.ofHours(1));
        Files.writeString(note("a"), "a\n00000000-0000-0000-0000-000000000000\n99999999999999\n");
        assertInheritsNothing();
    }

    @Test
    void aTornFile() throws Exception {
        armed("a", Duration.ofHours(1));
        String whole = Files.readString(note("a"));
        Files.writeString(note("a"), whole.replaceAll("[0-9]+\n$", "many\n"));
        assertInheritsNothing();
    }

    private void assertInheritsNothing() throws Exception {
        try (Node next = new Node(base, "a")) {
            assertThat(next.ports().fencing().inheritedLease()).isEqualTo(OptionalLong.empty());
        }
    }

    private long armed(String name, Duration left) throws Exception {
        try (Node node = new Node(base, name)) {
            long end = System.nanoTime() + left.toNanos();
            node.ports().fencing().arm(end, end);
            eventually().until(() -> Files.exists(note(name)));
            return end;
        }
    }

    private Path note(String name) {
        return base.resolve(name).resolve("data").resolve("matriarch.lease");
    }
}
