package io.matriarch.postgres.rewind;

import static io.matriarch.postgres.rewind.Servers.LIMIT;
import static io.matriarch.postgres.rewind.Servers.assertDiverged;
import static io.matriarch.postgres.rewind.Servers.assertRewinds;
import static io.matriarch.postgres.rewind.Servers.assertStreams;
import static io.matriarch.postgres.rewind.Servers.bootstrap;
import static io.matriarch.postgres.rewind.Servers.insert;
import static io.matriarch.postgres.rewind.Servers.node;
import static io.matriarch.postgres.rewind.Servers.promote;
import static io.matriarch.postgres.rewind.Servers.rows;
import static io.matriarch.postgres.rewind.Servers.startWithoutUpstream;
import static io.matriarch.postgres.rewind.Servers.stop;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** The divergence check and the rewind of a standby that is not running. */
@Tag("real")
@Tag("long")
class StoppedStandbyTest {
    @TempDir Path base;

    /** Only its shutdown checkpoint is past the fork. */
    @ParameterizedTest
    @EnumSource(names = {"FAST", "KILL"})
    void aFormerPrimaryThatRanAsAStandbyIsRewound(StopMode mode) throws Exception {
        try (Node a = node(base, "a");
                Node b = node(base, "b")) {
            bootstrap(a, b);
            promote(b);
            insert(b, "kept");
            stop(a, StopMode.FAST);
            startWithoutUpstream(a);
            stop(a, mode);

            assertDiverged(a, b, true);
            assertRewinds(a, b);
        }
    }

    /** pg_control shows only what was replayed. The next start would replay the rest. */
    @ParameterizedTest
    @EnumSource(names = {"FAST", "KILL"})
    void walThatWasReceivedButNotReplayedCounts(StopMode mode) throws Exception {
        try (Node a = node(base, "a");
                Node b = node(base, "b");
                Node c = node(base, "c")) {
            bootstrap(a, b, c);
            c.sql("SELECT pg_wal_replay_pause()");
            insert(a, "before the fork", b);
            promote(b);
            insert(a, "abandoned");
            String received =
                    "SELECT pg_last_wal_receive_lsn() >= '%s'"
                            .formatted(a.sql("SELECT pg_current_wal_flush_lsn()"));
            await().atMost(LIMIT).until(() -> c.sql(received).equals("t"));
            stop(c, mode);

            assertDiverged(c, b, true);
            assertRewinds(c, b);
            assertThat(rows(c)).contains("before the fork").doesNotContain("abandoned");
        }
    }

    @Test
    void ordinaryStandbysNeedNoRewindAndNothingIsLogged() throws Exception {
        try (Node a = node(base, "a");
                Node b = node(base, "b");
                Node behind = node(base, "behind");
                Node atFork = node(base, "at_fork");
                Node backup = node(base, "backup")) {
            bootstrap(a, b, behind, atFork);
            takeBaseBackup(a, backup);
            stop(behind, StopMode.KILL);
            insert(a, "later", b, atFork);
            stop(a, StopMode.FAST);
            stop(atFork, StopMode.FAST);
            promote(b);
            assertThat(backup.data().resolve("backup_label")).exists();

            for (Node node : List.of(behind, atFork, backup)) {
                assertSilentlyAccepted(node, b);
                assertStreams(node, b);
            }
            stop(behind, StopMode.FAST);
            stop(atFork, StopMode.KILL);
            assertSilentlyAccepted(behind, b);
            assertSilentlyAccepted(atFork, b);
        }
    }

    /** Members that do not use pg_rewind need no more than replication from the leader. */
    @Test
    void theCheckNeedsOnlyAReplicationConnection() throws Exception {
        try (Node a = node(base, "a");
                Node b = node(base, "b")) {
            bootstrap(a, b);
            stop(b, StopMode.FAST);
            a.sql("ALTER ROLE rewinder NOLOGIN");
            assertSilentlyAccepted(b, a);
        }
    }

    private static void assertSilentlyAccepted(Node node, Node leader) {
        Logger logger = (Logger) LoggerFactory.getLogger(Divergence.class.getPackageName());
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.INFO);
        try {
            assertDiverged(node, leader, false);
        } finally {
            logger.setLevel(level);
            logger.detachAppender(lines);
        }
        assertThat(lines.list).as(node.name).isEmpty();
    }

    private void takeBaseBackup(Node source, Node target) throws Exception {
        List<String> words = new ArrayList<>(Node.PREFIX);
        words.add(Node.binaries().resolve("pg_basebackup").toString());
        words.addAll(List.of("-h", "127.0.0.1", "-p", Integer.toString(source.port)));
        words.addAll(List.of("-U", "replicator", "--checkpoint=fast", "--no-sync"));
        words.addAll(List.of("-D", target.data().toString()));
        Path output = base.resolve("pg_basebackup.log");
        ProcessBuilder builder =
                new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("PGPASSWORD", "rep:$matriarch$");
        int code = builder.start().waitFor();
        assertThat(code).as(Files.readString(output)).isZero();
    }
}
