package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.cloneFrom;
import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.Standbys.start;
import static io.matriarch.postgres.Standbys.status;
import static io.matriarch.postgres.Standbys.stop;
import static io.matriarch.postgres.Standbys.wal;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.wal.HistoryFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A promotion skips the timeline numbers that other members have used. */
@Tag("real")
@Tag("version-dependent")
class TimelineSkipTest {
    @TempDir Path base;

    @Test
    void aMemberThatOnlyReadsAnArchiveLeavesNoGapInIt() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.recoveryConf = Map.of("restore_command", "false");
            a.reopen();
            a.bootstrap();
            stop(a, StopMode.FAST);
            start(a, Optional.empty());

            a.mustRun(new PostgresAction.Promote(3));

            assertThat(wal(a).branch().timeline()).isEqualTo(2);
        }
    }

    @Test
    void aCommandThatSucceedsForMissingFilesSkipsNoNumber() throws Exception {
        try (Node a = new Node(base, "a")) {
            // Only for history files: an empty WAL segment would end the promotion.
            a.recoveryConf = Map.of("restore_command", "echo %f | grep -q history && : > %p");
            a.reopen();
            a.bootstrap();
            stop(a, StopMode.FAST);
            start(a, Optional.empty());

            a.mustRun(new PostgresAction.Promote(1));

            assertThat(wal(a).branch().timeline()).isEqualTo(2);
        }
    }

    @Test
    @Tag("long")
    void allMembersCanJoinATimelineWithSkippedNumbers() throws Exception {
        try (Node a = new Node(base, "a");
                Node abandoned = new Node(base, "abandoned");
                Node old = new Node(base, "old");
                Node fresh = new Node(base, "fresh")) {
            a.parameters.put("archive_mode", "on");
            a.parameters.put("archive_command", "touch ../archived.%f");
            a.reopen();
            a.bootstrap();
            cloneFrom(a, abandoned);
            cloneFrom(a, old);
            eventually().until(() -> status(old).streaming());
            stop(a, StopMode.FAST);
            Lsn fork = wal(old).end();
            abandoned.mustRun(new PostgresAction.Promote(1));
            abandoned.sql("CREATE TABLE lost (n int)");
            List<Branch.Switchpoint> switchpoints = List.of(new Branch.Switchpoint(1, fork));
            assertThat(wal(abandoned).branch()).isEqualTo(new Branch(2, switchpoints));
            stop(abandoned, StopMode.FAST);
            start(abandoned, Optional.empty());

            start(a, Optional.empty());
            a.mustRun(new PostgresAction.Promote(3));
            Branch fourth = new Branch(4, switchpoints);
            assertThat(wal(a).branch()).isEqualTo(fourth);
            a.sql("CREATE TABLE t AS SELECT 1 AS n");
            a.sql("CHECKPOINT");
            eventually().until(() -> Files.exists(a.home.resolve("archived.00000004.history")));
            assertThat(a.home).isDirectoryNotContaining("glob:**/archived.0000000[23].history");
            CompletableFuture<List<HistoryLine>> history = new CompletableFuture<>();
            a.ports().observation().history(4, history::complete);
            assertThat(history.join()).singleElement().asString().contains("Optional[a]");

            old.mustRun(new PostgresAction.Follow(Optional.of(a.upstream())));
            assertThat(abandoned.run(new PostgresAction.CheckDivergence(a.member(Role.PRIMARY))))
                    .isEqualTo(new ActionResult.Divergence(true));
            abandoned.mustRun(new PostgresAction.Rewind(a.member(Role.PRIMARY)));
            start(abandoned, Optional.of(a));
            cloneFrom(a, fresh);
            a.sql("UPDATE t SET n = 2");
            for (Node standby : List.of(old, abandoned, fresh)) {
                eventually().until(() -> standby.sql("SELECT n FROM t").equals("2"));
                assertThat(standby.sql("SELECT to_regclass('lost')")).isNull();
                assertThat(wal(standby).branch()).isEqualTo(fourth);
            }

            stop(old, StopMode.IMMEDIATE);
            start(old, Optional.empty());
            assertThat(HistoryFile.of(old.data(), 3)).exists();
            old.mustRun(new PostgresAction.Promote(4));
            assertThat(status(old).timeline()).isEqualTo(5);
        }
    }

    @Test
    void anAbortedPromotionLeavesNoPlaceholder() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.bootstrap();
            stop(a, StopMode.FAST);
            start(a, Optional.empty());
            Path placeholder = HistoryFile.of(a.data(), 2);

            ProcessFreezer.freeze(a.postmaster().pid());
            CompletableFuture<ActionResult> result = new CompletableFuture<>();
            ActionPort.Running promotion = a.begin(new PostgresAction.Promote(2), result);
            eventually().until(() -> a.progress.contains(new ActionProgress.Promoted()));
            String text = Files.readString(placeholder);
            promotion.cancel();
            assertThat(result.join()).isInstanceOf(ActionResult.Cancelled.class);
            assertThat(placeholder).doesNotExist();

            // The machine crashed between the placeholder and the promotion.
            Files.writeString(placeholder, text);
            start(a, Optional.empty());
            assertThat(placeholder).doesNotExist();

            // Only the daemon crashed.
            Files.writeString(placeholder, text);
            a.reopen();
            assertThat(placeholder).doesNotExist();

            a.mustRun(new PostgresAction.Promote(Integer.MAX_VALUE));
            assertThat(status(a).timeline()).isEqualTo(2);
        }
    }
}
