package io.matriarch.postgres.rewind;

import static io.matriarch.postgres.Standbys.eventually;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A primary has died between two segments of one WAL record, as it does when its disk is full. */
@Tag("real")
@Tag("long")
class TornRecordTest {
    @TempDir Path base;
    private Node former;
    private Node leader;

    @BeforeEach
    void failOverWithinARecord() throws Exception {
        former = Servers.node(base, "a");
        leader = Servers.node(base, "b");
        Servers.bootstrap(former, leader);
        // A restart of the background writer delays its next WAL record.
        former.mustRun(new PostgresAction.Restart(Servers.LIMIT));
        Servers.stop(leader, StopMode.FAST);
        Servers.assertStreams(leader, former);
        Servers.promote(leader);
        String last =
                former.sql(
                        "SELECT pg_walfile_name(pg_logical_emit_message(true, '', repeat('x', 16 << 20)))");
        Servers.stop(former, StopMode.KILL);
        Files.delete(former.data().resolve("pg_wal").resolve(last));
    }

    @AfterEach
    void stop() {
        former.close();
        leader.close();
    }

    @Test
    void theStoppedServerIsRewound() throws Exception {
        Servers.assertDiverged(former, leader, true);
        former.mustRun(new PostgresAction.CrashRecovery());
        Servers.assertRewinds(former, leader);
    }

    @Test
    void aRunningStandbyIsRewound() throws Exception {
        Servers.follow(former, leader);
        eventually().until(() -> former.serverLog().contains("is ahead of the WAL flush position"));
        Servers.assertDiverged(former, leader, true);
        Servers.assertRewinds(former, leader);
    }

    @Test
    void itFollowsALeaderThatHasReachedTheNextSegment() throws Exception {
        leader.sql("SELECT pg_switch_wal()");
        Servers.insert(leader, "next segment");
        Servers.assertDiverged(former, leader, false);
        // PostgreSQL can exit once at the torn record. The HA loop starts it again.
        eventually()
                .ignoreExceptions()
                .until(
                        () -> {
                            former.run(
                                    new PostgresAction.StartStandby(
                                            Optional.of(leader.upstream()),
                                            Servers.LIMIT,
                                            "start"));
                            return Servers.rows(former).equals(Servers.rows(leader));
                        });
    }
}
