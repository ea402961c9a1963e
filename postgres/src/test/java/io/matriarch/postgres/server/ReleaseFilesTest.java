package io.matriarch.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.TermCodec;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.LocalState;
import io.matriarch.postgres.os.BootClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A daemon starts on the files that each release has left in and beside the data directory. */
class ReleaseFilesTest {
    private static final String PG1 = "http://127.0.0.1:8001/patroni";
    private static final String PG2 = "http://127.0.0.1:8002/patroni";

    @TempDir private Path directory;

    private Path data() {
        return directory.resolve("data");
    }

    private ServerParts start(String member) {
        return ServerParts.of(member, data(), Map.of("bin_dir", "/var/tmp/sample/old/bin"));
    }

    private void restore(String sample) throws IOException {
        Path source = Path.of("../dev/release-samples", sample);
        Files.createDirectories(data());
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = directory.resolve(source.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        }
    }

    /**
     * A saved deadline counts from the boot of the machine. This moves the deadline to the current
     * boot and an hour into the future, which it returns in the time of {@link System#nanoTime()}.
     */
    private long moveToThisBoot(String name) throws IOException {
        List<String> lines = Files.readAllLines(data().resolve(name));
        assertThat(lines.get(1)).matches("[0-9a-f-]{36}");
        assertThat(Long.parseLong(lines.get(2))).isPositive();
        long deadline = BootClock.nanos() + 3_600_000_000_000L;
        lines.set(1, BootClock.boot());
        lines.set(2, Long.toString(deadline));
        Files.write(data().resolve(name), lines);
        return BootClock.toNanoTime(deadline);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "72babd6",
                "8fb68d3f",
                "defdaa03",
                "602306fa",
                "2509132e",
                "41ff4aca",
                "b2202e93"
            })
    void theDynamicConfiguration(String release) throws IOException {
        restore(release + "/pg2");
        assertThat(DynamicCache.read(data()))
                .hasSize(11)
                .containsEntry("ttl", "60")
                .containsEntry("ignore_slots", List.of(Map.of("name", "foreign")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "72babd6",
                "8fb68d3f",
                "defdaa03",
                "602306fa",
                "2509132e",
                "41ff4aca",
                "b2202e93"
            })
    void theLeaseDeadline(String release) throws IOException {
        restore(release + "/pg2");
        long deadline = moveToThisBoot(LeaseNote.NAME);
        assertThat(
                        new LeaseNote(start("pg2").installation, Runnable::run)
                                .inherited()
                                .orElseThrow())
                .isBetween(deadline - 10_000_000_000L, deadline + 10_000_000_000L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"8fb68d3f", "defdaa03", "602306fa", "2509132e", "41ff4aca", "b2202e93"})
    void theFilesOfFailsafeMode(String release) throws IOException {
        restore(release + "/pg2");
        assertThat(failsafe(start("pg2")).named()).isEqualTo(Map.of("pg1", PG1, "pg2", PG2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"8fb68d3f", "defdaa03", "602306fa", "2509132e", "41ff4aca", "b2202e93"})
    void theAcknowledgementOfTheLeader(String release) throws IOException {
        restore(release + "/pg1");
        long deadline = moveToThisBoot(FailsafeNotes.AGREEMENT);
        Agreement agreement = failsafe(start("pg1")).agreed().orElseThrow();
        assertThat(agreement.leader()).isEqualTo("pg2");
        assertThat(agreement.until())
                .isBetween(deadline - 10_000_000_000L, deadline + 10_000_000_000L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "72babd6",
                "8fb68d3f",
                "defdaa03",
                "602306fa",
                "2509132e",
                "41ff4aca",
                "b2202e93"
            })
    void theMarkersOfAnInterruptedBaseBackup(String release) throws IOException {
        restore(release + "/unfinished");
        assertThat(start("pg2").memberFiles.unfinished().leftBehind()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"72babd6", "8fb68d3f"})
    void aReleaseWithoutTermsLeavesNoTerm(String release) throws IOException {
        restore(release + "/pg1");
        TermFile file = start("pg1").memberFiles.termFile();
        assertThat(file.inherited()).isEmpty();
        assertThat(file.memberId()).hasSize(36);
    }

    @ParameterizedTest
    @ValueSource(strings = {"defdaa03", "602306fa", "2509132e", "41ff4aca", "b2202e93"})
    void theTermAndTheMemberId(String release) throws IOException {
        restore(release + "/pg1");
        List<String> lines = Files.readAllLines(data().resolve("matriarch.term"));
        TermFile file = start("pg1").memberFiles.termFile();
        Term term = file.inherited().orElseThrow();
        assertThat(file.memberId()).isEqualTo(lines.get(1));
        assertThat(term.members().get("pg1").id()).contains(file.memberId());
        assertThat(term.number()).isEqualTo(3);
        assertThat(term.leader()).isEqualTo("pg2");
        assertThat(term.sync().voters()).containsExactly("pg1");
        assertThat(TermCodec.text(term)).isEqualTo(lines.get(2));
    }

    @ParameterizedTest
    @CsvSource({
        "602306fa, 88093184",
        "2509132e, 88093184",
        "41ff4aca, 88093640",
        "b2202e93, 88093184"
    })
    void theFloorInTheTerm(String release, long floor) throws IOException {
        restore(release + "/pg1");
        Term term = start("pg1").memberFiles.termFile().inherited().orElseThrow();
        assertThat(term.floor().orElseThrow().bytes()).isEqualTo(floor);
        assertThat(term.path()).contains("/db/2024");
        assertThat(term.lease()).hasSeconds(60);
    }

    @ParameterizedTest
    @ValueSource(strings = {"defdaa03", "602306fa", "2509132e", "41ff4aca", "b2202e93"})
    void theOtherMembers(String release) throws IOException {
        restore(release + "/pg1");
        FormerMembersFile file = new FormerMembersFile(start("pg1").installation);
        file.refresh(LocalState.DataDirectory.EMPTY);
        assertThat(file.current().apiUrls()).isEqualTo(Map.of("pg2", PG2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"defdaa03", "602306fa", "2509132e", "41ff4aca", "b2202e93"})
    void theWalDirectoryAndItsOwner(String release) throws IOException {
        restore(release + "/pg2");
        Path list = directory.resolve("data.external");
        Files.writeString(
                list, Files.readString(list).replace("/var/tmp/sample/pg2", directory.toString()));
        Path wal = directory.resolve("wal");
        assertThat(start("pg2").memberFiles.unfinished().external().withWalDirectory(List.of()))
                .containsExactly("--waldir=" + wal);
        assertThat(
                        new ExternalDirectory(
                                        start("pg2").installation,
                                        new DcsCache(),
                                        ExternalDirectory.Kind.WAL,
                                        wal)
                                .claimIfUnowned())
                .isTrue();
        assertThat(
                        new ExternalDirectory(
                                        start("pg1").installation,
                                        new DcsCache(),
                                        ExternalDirectory.Kind.WAL,
                                        wal)
                                .claimIfUnowned())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"defdaa03", "602306fa", "2509132e", "41ff4aca", "b2202e93"})
    void theBinariesAfterAMajorUpgrade(String release) throws IOException {
        restore(release + "/upgraded/pg1");
        assertThat(start("pg1").installation.get().tool("postgres"))
                .isEqualTo("/var/tmp/sample/new/bin/postgres");
    }

    @ParameterizedTest
    @ValueSource(strings = {"41ff4aca", "b2202e93"})
    void theFilesOfAnInterruptedRewind(String release) throws IOException {
        restore(release + "/rewinding");
        assertThat(new HalfRewound(start("pg1").installation).present()).isTrue();
        new SetAsideFiles(start("pg1").installation.get()).restore();
        assertThat(data().resolve("certs/root.crt")).hasContent("a file of root");
        assertThat(directory.resolve("data.files-during-rewind")).doesNotExist();
    }

    private static FailsafeNotes failsafe(ServerParts parts) {
        return new FailsafeNotes(parts.installation, parts.memberFiles, Runnable::run);
    }
}
