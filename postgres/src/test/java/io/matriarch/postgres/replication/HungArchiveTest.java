package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.Standbys.start;
import static io.matriarch.postgres.Standbys.status;
import static io.matriarch.postgres.Standbys.stop;
import static io.matriarch.postgres.replication.ArchiveLab.awaitArchived;
import static io.matriarch.postgres.replication.ArchiveLab.commit;
import static io.matriarch.postgres.replication.ArchiveLab.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.ArchiveGap;
import io.matriarch.engine.port.ArchiveNeed;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.replication.ArchiveLab.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Promotions, standbys and rewinds while the WAL archive hangs or is slow. */
@Tag("real")
class HungArchiveTest {
    private static final String HISTORY = "00000002.history";

    @TempDir Path base;
    private ArchiveLab lab;
    private Node next;

    @BeforeEach
    void startServers() throws Exception {
        // Like pgBackRest with a history file, this tool overwrites.
        lab = new ArchiveLab(base, Tool.OVERWRITING, this::useFaultyArchive);
        lab.start();
        next = lab.standby("next", lab.first);
        awaitArchived(lab.first, commit(lab.first, "a", next));
    }

    @AfterEach
    void stopAll() throws IOException {
        repair();
        lab.close();
    }

    @Test
    void aFailoverGoesOnAndTheArchiveIsCompletedLater() throws Exception {
        Node other = lab.standby("other", lab.first);
        hang();
        commit(lab.first, "b", next, other);
        stop(lab.first, StopMode.IMMEDIATE);

        promote(ArchiveNeed.UNACKNOWLEDGED_COMMITS);
        other.mustRun(new PostgresAction.Follow(Optional.of(next.upstream())));
        commit(next, "c", other);

        repair();
        lab.awaitChecked(next, 2);
        lab.cycle();
        assertThat(lab.recover(next)).isEqualTo("a,b,c");
    }

    @Test
    @Tag("long")
    void aForcedFailoverWaitsUntilTheOperatorSkipsTheArchive() throws Exception {
        hang();
        stop(lab.first, StopMode.IMMEDIATE);
        CompletableFuture<ActionResult> promotion =
                next.begin(new PostgresAction.Promote(1, ArchiveNeed.ANY_COMMIT));
        eventually().until(() -> awaitedFile().isPresent());
        assertThat(promotion).failsWithin(Duration.ofSeconds(4));

        Files.createFile(Path.of(awaitedFile().orElseThrow()));
        assertThat(promotion.get(30, TimeUnit.SECONDS).succeeded()).isTrue();
    }

    @Test
    @Tag("long")
    void aPromotionReadsASlowArchiveToItsEnd() throws Exception {
        stop(next, StopMode.FAST);
        commit(lab.first, "b");
        awaitArchived(lab.first, commit(lab.first, "c"));
        stop(lab.first, StopMode.IMMEDIATE);
        // Each segment takes longer than the timeout, and its bytes keep arriving.
        fault(
                "test -f $2 || exit 1; for i in $(seq 12); do sleep 0.25; head -c 65536 $2; done | wc -c");
        start(next, Optional.empty());
        promote(ArchiveNeed.UNACKNOWLEDGED_COMMITS);
        assertThat(rows(next)).isEqualTo("a,b,c");
    }

    @Test
    @Tag("long")
    void aSlowArchiveServesAStandbyThatHasNoOtherSource() throws Exception {
        stop(next, StopMode.FAST);
        awaitArchived(lab.first, commit(lab.first, "b"));
        fault("sleep 3");
        try (LogLines log = new LogLines(RestoreCommandWatch.class)) {
            start(next, Optional.empty());
            eventually()
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> !status(next).streaming() && rows(next).equals("a,b"));
            assertThat(log.lines().toString()).contains("continuing without the WAL archive");
        }
    }

    @Test
    @Tag("long")
    void anotherTimelineWithTheSameNumberIsNotOverwritten() throws Exception {
        String foreign = "1\t0/100000\tanother server\n";
        Path archived = Files.writeString(base.resolve("archive").resolve(HISTORY), foreign);
        Files.setOwner(archived, Files.getOwner(next.home));
        hang();
        stop(lab.first, StopMode.IMMEDIATE);
        promote(ArchiveNeed.UNACKNOWLEDGED_COMMITS);

        // An archive that refuses connections also seems to lack the file.
        fault("exit 1");
        lab.awaitGap(next, ArchiveGap.Cause.NOT_ARCHIVED);
        // The archive must not return between a check and the upload that follows it.
        lab.refuse(".");
        repair();
        lab.awaitGap(next, ArchiveGap.Cause.CONFLICT);
        lab.acceptAll();
        eventually()
                .until(() -> !next.sql("SELECT failed_count FROM pg_stat_archiver").equals("0"));
        assertThat(archived).hasContent(foreign);
    }

    @Test
    @Tag("long")
    void aRewindDoesNotWaitAndKeepsTheSegmentsThatOnlyTheFormerPrimaryHas() throws Exception {
        hang();
        next.mustRun(new PostgresAction.Follow(Optional.empty()));
        eventually().until(() -> !status(next).streaming());
        promote(ArchiveNeed.UNACKNOWLEDGED_COMMITS);
        next.sql("CHECKPOINT");
        String segment = commit(lab.first, "diverged");
        stop(lab.first, StopMode.KILL);

        lab.first.mustRun(new PostgresAction.CrashRecovery());
        lab.first.mustRun(new PostgresAction.Rewind(next.member(Role.PRIMARY)));
        start(lab.first, Optional.of(next));
        commit(next, "c", lab.first);
        stop(next, StopMode.IMMEDIATE);

        repair();
        lab.await(() -> Files.notExists(lab.first.home.resolve("data.unarchived")));
        assertThat(lab.archived(segment)).exists();
    }

    @Test
    @Tag("long")
    void aRestartDoesNotWaitForTheArchiverAndTheStandbyReconnects() throws Exception {
        setStallTimeout(lab.first);
        hang();
        commit(lab.first, "b", next);
        assertThat(lab.first.begin(new PostgresAction.Restart(Duration.ofMinutes(1))))
                .succeedsWithin(Duration.ofSeconds(12));
        commit(lab.first, "c", next);
    }

    /** Both commands first run a script with the faults. It gets the file's name and its path. */
    private void useFaultyArchive(Node node) {
        String script =
                "if test -e %1$s/fault; then sh %1$s/fault %%f '%1$s/archive/%%f' || exit; fi; "
                        .formatted(base);
        node.parameters.put("archive_command", script + node.parameters.get("archive_command"));
        node.recoveryConf =
                Map.of("restore_command", script + node.recoveryConf.get("restore_command"));
    }

    private static void setStallTimeout(Node node) {
        node.archiveStallTimeout = Optional.of(Duration.ofSeconds(2));
        node.reopen();
    }

    private void fault(String script) throws IOException {
        Files.writeString(base.resolve("fault"), script);
    }

    private void hang() throws IOException {
        fault("while test -e $0; do sleep 0.2; done");
    }

    private void repair() throws IOException {
        Files.deleteIfExists(base.resolve("fault"));
    }

    private void promote(ArchiveNeed need) throws Exception {
        assertThat(next.begin(new PostgresAction.Promote(1, need)).get(50, TimeUnit.SECONDS))
                .isEqualTo(new ActionResult.Succeeded());
    }

    private Optional<String> awaitedFile() {
        return diagnose().faults().stream()
                .filter(fault -> fault.kind() == Fault.Kind.PROMOTION_AWAITS_ARCHIVE)
                .findFirst()
                .flatMap(Fault::fix);
    }

    private ServerDiagnostics diagnose() {
        CompletableFuture<ServerDiagnostics> diagnostics = new CompletableFuture<>();
        next.postgres.diagnose(List.of(), diagnostics::complete);
        return diagnostics.join();
    }
}
