package io.matriarch.postgres.rewind;

import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.rewind.Servers.assertDiverged;
import static io.matriarch.postgres.rewind.Servers.assertRewinds;
import static io.matriarch.postgres.rewind.Servers.assertStreams;
import static io.matriarch.postgres.rewind.Servers.bootstrap;
import static io.matriarch.postgres.rewind.Servers.follow;
import static io.matriarch.postgres.rewind.Servers.insert;
import static io.matriarch.postgres.rewind.Servers.promote;
import static io.matriarch.postgres.rewind.Servers.rows;
import static io.matriarch.postgres.rewind.Servers.startWithoutUpstream;
import static io.matriarch.postgres.rewind.Servers.stop;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.wal.HistoryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The first primary is followed by a second one, on timeline 2. The member {@code behind} gets that
 * history file, but not the WAL up to its switchpoint.
 */
@Tag("real")
@Tag("long")
class TrueHistoryTest {
    @TempDir Path base;
    private Node first;
    private Node second;
    private Node behind;
    private Node other;

    @BeforeEach
    void start() throws Exception {
        first = Servers.node(base, "first");
        second = Servers.node(base, "second");
        behind = Servers.node(base, "behind");
        other = Servers.node(base, "other");
        bootstrap(first, second, behind, other);
        stop(other, StopMode.FAST);
        insert(first, "only behind", behind);
        stop(behind, StopMode.FAST);
        insert(first, "not replicated", second);
        stop(first, StopMode.FAST);
        promote(second);
        insert(second, "on timeline 2");
    }

    @AfterEach
    void close() {
        List.of(first, second, behind, other).forEach(Node::close);
    }

    @Test
    void aPromotionLeavesOutTheTimelineThatItHasNotReached() throws Exception {
        Lsn end = startWithHistory(behind);
        startWithHistory(other);

        promote(behind);

        Branch third = new Branch(3, List.of(new Branch.Switchpoint(1, end)));
        assertThat(HistoryFile.read(behind.data(), 3, ""))
                .extracting(HistoryLine::timeline)
                .containsExactly(1);
        assertThat(Standbys.wal(behind).branch()).isEqualTo(third);
        stop(second, StopMode.FAST);
        for (Node former : List.of(first, second)) {
            assertDiverged(former, behind, true);
            assertRewinds(former, behind);
        }

        // Its recovery still has timeline 2 as its target.
        other.mustRun(new PostgresAction.Follow(Optional.of(behind.upstream())));
        eventually().until(() -> Files.exists(HistoryFile.of(other.data(), 3)));
        assertDiverged(other, behind, false);
        assertStreams(other, behind);
    }

    @Test
    void aStandbyPastTheSwitchpointDoesNotClaimThatTimeline() throws Exception {
        Path control = behind.data().resolve("global/pg_control");
        byte[] beforeReplay = Files.readAllBytes(other.data().resolve("global/pg_control"));
        startWithoutUpstream(other);
        promote(other);
        copyHistory(other, behind);
        // As if it had received its last WAL, but not replayed it.
        Files.write(control, beforeReplay);
        startWithoutUpstream(behind);
        eventually().until(() -> rows(behind).contains("only behind"));

        promote(behind);

        assertThat(HistoryFile.read(behind.data(), 3, ""))
                .extracting(HistoryLine::timeline)
                .containsExactly(1);
        assertThat(rows(behind)).contains("only behind");
    }

    @Test
    void aPromotionFirstReplaysWhatTheArchiveHas() throws Exception {
        second.sql("SELECT pg_switch_wal()");
        Path archive = base.resolve("archive");
        behind.recoveryConf = Map.of("restore_command", "sleep 0.3; cp " + archive + "/%f %p");
        behind.reopen();
        startWithHistory(behind);
        Files.createSymbolicLink(archive, second.data().resolve("pg_wal"));

        promote(behind);

        assertThat(rows(behind)).contains("on timeline 2");
        assertThat(HistoryFile.read(behind.data(), 3, ""))
                .extracting(HistoryLine::timeline)
                .containsExactly(1, 2);
    }

    /** pg_rewind would begin at the false switchpoint, and miss the changes before it. */
    @Test
    void membersBesideABackwardHistoryMustBeReinitialized() throws Exception {
        Lsn end = startWithHistory(behind);
        behind.sql("SELECT pg_promote()");
        behind.sql("CHECKPOINT");
        WalPosition ofFirst = WalPosition.withoutHistory(1, new Lsn(end.bytes() + 8));
        Branch backward = Branch.of(3, HistoryFile.read(behind.data(), 3, ""));
        assertThat(backward.switchpoints()).hasSize(2);

        assertDiverged(first, behind, true);
        assertThat(first.run(new PostgresAction.Rewind(behind.member(Role.PRIMARY))))
                .isInstanceOfSatisfying(
                        ActionResult.Failed.class,
                        failed -> assertThat(failed.reason()).contains("reinitialize this member"));
        assertThat(backward.shareOf(ofFirst)).contains(end);

        first.mustRun(
                new PostgresAction.Reinitialize(
                        behind.member(Role.PRIMARY), true, behind.upstream(), "reinitializing"));
        insert(behind, "after the base backup", first);
        stop(first, StopMode.FAST);
        assertDiverged(first, behind, false);

        // A later failover does not depend on the false lines.
        follow(first, behind);
        promote(first);
        insert(behind, "discarded");
        stop(behind, StopMode.FAST);
        assertRewinds(behind, first);
    }

    /** Returns the end of the standby's WAL. */
    private Lsn startWithHistory(Node standby) throws IOException {
        copyHistory(second, standby);
        startWithoutUpstream(standby);
        return Standbys.wal(standby).end();
    }

    private static void copyHistory(Node from, Node to) throws IOException {
        Files.writeString(
                HistoryFile.of(to.data(), 2), Files.readString(HistoryFile.of(from.data(), 2)));
    }
}
