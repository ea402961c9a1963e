package io.matriarch.daemon.logging;

import static io.matriarch.daemon.Waits.LIMIT;
import static io.matriarch.daemon.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.RoleChangeCodec;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.RoleChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member wrote down outlives it, and no disk makes it wait. */
class JournalFileTest {
    private static final Instant AT = Instant.parse("2026-11-23T02:26:52Z");

    @TempDir private Path folder;

    private Path data() {
        return folder.resolve("pg1");
    }

    private Path file() {
        return folder.resolve("pg1.journal");
    }

    private static RoleChange change(int epoch) {
        return new RoleChange(
                AT.plusSeconds(epoch),
                "pg1",
                RoleChange.REPLICA,
                RoleChange.PRIMARY,
                713,
                "promoted self",
                List.of(),
                epoch,
                Optional.empty(),
                1,
                Lsn.ZERO,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty());
    }

    private static List<Long> epochs(JournalFile journal) {
        return journal.changes().stream().map(RoleChange::epoch).toList();
    }

    /** Closing a journal waits for only one second. */
    private static void awaitWritten(Path file, int epoch) {
        String line = Json.spaced(RoleChangeCodec.document(change(epoch))) + "\n";
        eventually()
                .ignoreException(NoSuchFileException.class)
                .until(() -> Files.readString(file).endsWith(line));
    }

    @Test
    void theNextProcessKnowsItAlsoAfterHalfALine() throws IOException {
        try (JournalFile first = new JournalFile(data(), Optional.empty())) {
            first.add(change(1));
            first.add(change(2));
        }
        awaitWritten(file(), 2);
        Files.writeString(file(), "{\"at\": \"2026-11-23T02:2", StandardOpenOption.APPEND);
        try (JournalFile second = new JournalFile(data(), Optional.empty())) {
            eventually().untilAsserted(() -> assertThat(epochs(second)).containsExactly(1L, 2L));
            second.add(change(3));
        }
        awaitWritten(file(), 3);
        try (JournalFile third = new JournalFile(data(), Optional.empty())) {
            eventually().untilAsserted(() -> assertThat(epochs(third)).containsExactly(1L, 2L, 3L));
        }
    }

    @Test
    void itStaysWithinItsSize() throws IOException {
        try (JournalFile journal = new JournalFile(data(), Optional.empty())) {
            for (int i = 0; i < 4000; i++) {
                journal.add(change(i));
            }
            assertThat(journal.changes()).hasSize(200);
        }
        awaitWritten(file(), 3999);
        assertThat(Files.size(file())).isLessThanOrEqualTo(256 << 10);
        assertThat(Files.size(folder.resolve("pg1.journal.1"))).isLessThanOrEqualTo(256 << 10);
        try (var files = Files.list(folder)) {
            assertThat(files).hasSize(2);
        }
    }

    /** A pipe that nobody reads stands for a disk that hangs: opening it does not return. */
    @Test
    void aDiskThatHangsTakesNoTime() throws Exception {
        Process mkfifo = new ProcessBuilder("mkfifo", file().toString()).start();
        assertThat(mkfifo.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(mkfifo.exitValue()).isZero();
        JournalFile journal = new JournalFile(data(), Optional.empty());
        assertTimeoutPreemptively(
                LIMIT,
                () -> {
                    for (int i = 0; i < 1000; i++) {
                        journal.add(change(i));
                    }
                });
        assertThat(journal.changes()).hasSize(200);
    }

    @Test
    void whereTheDirectoryHasNoRoomBesideItTheLogsFolderTakesIt() throws IOException {
        Files.createDirectories(file());
        Path logs = folder.resolve("logs");
        try (JournalFile journal = new JournalFile(data(), Optional.of(logs))) {
            journal.add(change(1));
        }
        String name = data().toString().substring(1).replace('/', '_') + ".journal";
        awaitWritten(logs.resolve(name), 1);
        assertThat(Files.readString(logs.resolve(name))).contains("\"epoch\": 1");
    }
}
