package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.awaitReceived;
import static io.matriarch.postgres.Standbys.cloneFrom;
import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.Standbys.status;
import static io.matriarch.postgres.Standbys.stop;
import static io.matriarch.postgres.Standbys.wal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.ArchiveNeed;
import io.matriarch.engine.port.HandoverWal;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.WalSource;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.postgres.wal.WalReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The successor of a crashed leader fetches the WAL that it lacks. */
@Tag("real")
@Tag("long")
class OfferedWalTest {
    private static final int SEGMENT = 16 << 20;
    private static final int ROUNDS = Integer.getInteger("rounds", 4);

    @TempDir Path base;
    private final AtomicLong transferred = new AtomicLong();
    private Node leader;
    private Node successor;
    private Node third;

    @BeforeEach
    void bootstrap() throws Exception {
        leader = new Node(base, "leader");
        successor = new Node(base, "successor");
        third = new Node(base, "third");
        leader.bootstrap();
        leader.sql("CREATE TABLE t (n int)");
    }

    @AfterEach
    void stopAll() {
        List.of(leader, successor, third).forEach(Node::close);
    }

    /** The two members swap roles in each round. The standby's retries would take a minute. */
    @Test
    void aPromotionKeepsEveryCommitAndTheFormerLeaderFollows() throws Exception {
        leader.useSlots = false;
        leader.reopen();
        leader.sql("ALTER SYSTEM SET wal_retrieve_retry_interval = '1min'");
        cloneFrom(leader, successor);
        int rows = 0;
        for (int round = 0; round < ROUNDS; round++) {
            eventually().until(() -> status(successor).streaming());
            insert(1);
            detach(successor);
            int lacking = round % 2 == 0 ? 10 : 30_000;
            insert(lacking);
            if (round % 3 == 2) {
                leader.sql("SELECT pg_switch_wal()");
            }
            rows += 1 + lacking;
            ServerProcess postmaster = successor.postmaster();

            fetch(crash());
            successor.mustRun(new PostgresAction.Promote(0));
            assertThat(count(successor)).isEqualTo(rows);
            assertThat(successor.postmaster()).isEqualTo(postmaster);

            Node former = leader;
            leader = successor;
            successor = former;
            Standbys.start(successor, Optional.of(leader));
        }
    }

    @Test
    void fetchesSeveralSegmentsWhileRestoreCommandHangs() throws Exception {
        Path hang = successor.home.resolve("hang");
        successor.recoveryConf =
                Map.of(
                        "restore_command",
                        "test -e %s && touch %<s.begun && sleep 600; exit 1".formatted(hang));
        successor.parameters.put("archive_mode", "on");
        successor.parameters.put("archive_command", "false");
        cloneFrom(leader, successor);
        cloneFrom(leader, third);
        detach(third);
        detach(successor);
        long first = wal(successor).end().bytes();
        Files.createFile(hang);
        for (int i = 0; i < 3; i++) {
            insert(1000);
            leader.sql("SELECT pg_switch_wal()");
        }
        insert(1000);
        WalPosition end = crash();
        eventually().until(() -> Files.exists(hang.resolveSibling("hang.begun")));

        fetch(end);
        String last = segment(end.end().bytes());
        for (long at = first; !segment(at).equals(last); at += SEGMENT) {
            assertThat(WalDirectory.status(file(segment(at)), "done")).exists();
        }
        assertThat(WalDirectory.status(file(last), "done")).doesNotExist();

        successor.mustRun(new PostgresAction.Promote(0, ArchiveNeed.NONE));
        assertThat(count(successor)).isEqualTo(4000);
        assertThat(WalDirectory.status(file(last + ".partial"), "ready")).exists();
        assertThat(file(last)).doesNotExist();
        third.mustRun(new PostgresAction.Follow(Optional.of(successor.upstream())));
        successor.sql("INSERT INTO t VALUES (0)");
        eventually().until(() -> count(third) == 4001);
    }

    @Test
    void streamsAgainIfTheLeaderRecoversInPlace() throws Exception {
        cloneFrom(leader, successor);
        insert(20_000);
        detach(successor);
        insert(10);
        WalPosition end = crash();

        fetch(end);
        assertThat(transferred.get()).as("the local WAL is not sent").isBetween(1L, 100_000L);
        transferred.set(0);
        fetch(end);
        assertThat(transferred).hasValue(0);

        leader.mustRun(new PostgresAction.StartPrimary(Standbys.LIMIT));
        insert(10);
        eventually().until(() -> count(successor) == 20_020);
    }

    @Test
    void endsAReaderThatBlocksTheBacklogAndAReceiverThatGetsNothing() throws Exception {
        successor.parameters.put("max_standby_streaming_delay", "-1");
        successor.parameters.put("max_standby_archive_delay", "-1");
        cloneFrom(leader, successor);
        eventually().until(() -> status(successor).streaming() && count(successor) == 0);
        try (Connection reader = successor.connect();
                Statement statement = reader.createStatement()) {
            statement.execute("BEGIN; SELECT * FROM t");
            leader.sql("ALTER TABLE t ADD m int");
            awaitReceived(leader, successor);
            ServerProcess sender =
                    ServerProcess.of(
                                    Long.parseLong(
                                            leader.sql("SELECT pid FROM pg_stat_replication")))
                            .orElseThrow();
            PromotionTest.signal("STOP", sender);
            try {
                insert(10);
                fetch(endOfLeader());
            } finally {
                PromotionTest.signal("CONT", sender);
            }
        }
        assertThat(count(successor)).isEqualTo(10);
    }

    @Test
    void installsNothingOfInvalidWal() throws Exception {
        cloneFrom(leader, successor);
        detach(successor);
        insert(1000);
        WalPosition end = crash();
        Path segment = file(segment(end.end().bytes()));
        WalPosition before = wal(successor);
        Path copy = base.resolve("copy");
        boolean existed = Files.exists(segment);
        if (existed) {
            Files.copy(segment, copy);
        }

        WalSource damaged =
                (name, offset, length) -> {
                    byte[] bytes = source(end).read(name, offset, length);
                    bytes[length - 12] ^= 1;
                    return bytes;
                };
        assertThat(attempt(end, damaged).describe()).contains("is valid only up to");
        WalPosition later =
                new WalPosition(
                        new Branch(2, List.of(new Branch.Switchpoint(1, before.end()))), end.end());
        assertThat(attempt(later, source(end)).describe()).contains("not on the leader's timeline");
        assertThat(wal(successor)).isEqualTo(before);
        assertThat(existed ? Files.mismatch(segment, copy) < 0 : Files.notExists(segment)).isTrue();

        successor.sql("SELECT pg_wal_replay_pause()");
        assertThat(attempt(end, source(end)).describe()).contains("has replayed only up to");
        assertThat(wal(successor).end()).isLessThan(end.end());
    }

    @Test
    void servesOnlyTheOfferedWal() throws Exception {
        WalPosition end = wal(leader);
        String last = segment(end.end().bytes());
        int length = (int) (end.end().bytes() % SEGMENT);
        HandoverWal wal = leader.postgres.handoverWal();
        assertThat(wal.read(end, last, length - 8, 8)).hasSize(8);

        record Read(String name, long offset, int length) {}
        for (Read read :
                List.of(
                        new Read(last, length - 8, 9),
                        new Read(last, -1, 8),
                        new Read(last, Long.MAX_VALUE, 8),
                        new Read(last, 0, 0),
                        new Read(last, 0, WalSource.MAX_BYTES + 1),
                        new Read(segment(0), SEGMENT - 4, 8),
                        new Read(segment(end.end().bytes() + SEGMENT), 0, 8),
                        new Read("00000002" + last.substring(8), 0, 8),
                        new Read("00000001FFFFFFFF00000001", 0, 8),
                        new Read("../global/pg_control", 0, 8),
                        new Read(last + ".partial", 0, 8),
                        new Read("00000002.history", 0, 8))) {
            assertThatIllegalArgumentException()
                    .as(read.toString())
                    .isThrownBy(() -> wal.read(end, read.name(), read.offset(), read.length()));
        }
    }

    private void insert(int rows) throws Exception {
        leader.sql("INSERT INTO t SELECT generate_series(1, " + rows + ")");
    }

    private static int count(Node node) throws Exception {
        return Integer.parseInt(node.sql("SELECT count(*) FROM t"));
    }

    private void detach(Node standby) {
        awaitReceived(leader, standby);
        standby.mustRun(new PostgresAction.Follow(Optional.empty()));
        eventually().until(() -> !status(standby).streaming());
    }

    /** Returns the end of the leader's WAL. The successor has the leader as its upstream again. */
    private WalPosition crash() throws IOException {
        Branch branch = wal(leader).branch();
        stop(leader, StopMode.IMMEDIATE);
        successor.mustRun(new PostgresAction.Follow(Optional.of(leader.upstream())));
        return end(branch);
    }

    private WalPosition endOfLeader() throws IOException {
        return end(wal(leader).branch());
    }

    private WalPosition end(Branch branch) throws IOException {
        Lsn from = status(successor).replayed();
        try (WalReader reader =
                WalDirectory.read(leader.data())
                        .reader(WalDirectory.timeline(leader.data(), branch.timeline()))) {
            return new WalPosition(branch, reader.scan(from, Long.MAX_VALUE).orElseThrow().valid());
        }
    }

    private WalSource source(WalPosition end) {
        return (name, offset, length) -> {
            transferred.addAndGet(length);
            return leader.postgres.handoverWal().read(end, name, offset, length);
        };
    }

    private ActionResult attempt(WalPosition end, WalSource source) {
        successor.postgres.handoverWal().fetchFrom(action -> Optional.of(source));
        ActionResult result =
                successor.run(new PostgresAction.FetchOfferedWal(leader.member(Role.PRIMARY), end));
        assertThat(file("")).isDirectoryNotContaining("glob:**/matriarch.fetch.*");
        return result;
    }

    private void fetch(WalPosition end) {
        assertThat(attempt(end, source(end)))
                .as(successor::serverLog)
                .isEqualTo(new ActionResult.Succeeded());
        assertThat(status(successor).wal()).contains(end);
    }

    private Path file(String name) {
        return WalDirectory.path(successor.data()).resolve(name);
    }

    private static String segment(long position) {
        return WalDirectory.segmentName(1, position, SEGMENT);
    }
}
