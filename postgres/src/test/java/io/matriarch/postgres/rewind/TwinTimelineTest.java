package io.matriarch.postgres.rewind;

import static io.matriarch.postgres.rewind.Servers.LIMIT;
import static io.matriarch.postgres.rewind.Servers.assertDiverged;
import static io.matriarch.postgres.rewind.Servers.assertRewinds;
import static io.matriarch.postgres.rewind.Servers.bootstrap;
import static io.matriarch.postgres.rewind.Servers.follow;
import static io.matriarch.postgres.rewind.Servers.insert;
import static io.matriarch.postgres.rewind.Servers.node;
import static io.matriarch.postgres.rewind.Servers.promote;
import static io.matriarch.postgres.rewind.Servers.rows;
import static io.matriarch.postgres.rewind.Servers.startWithoutUpstream;
import static io.matriarch.postgres.rewind.Servers.stop;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two promotions that did not know of each other have both created timeline 2. */
@Tag("real")
@Tag("long")
class TwinTimelineTest {
    @TempDir Path base;

    @Test
    void everyMemberOfTheAbandonedTimelineIsRewound() throws Exception {
        try (Node a = node(base, "a");
                Node b = node(base, "b");
                Node running = node(base, "running");
                Node crashed = node(base, "crashed")) {
            bootstrap(a, b, running, crashed);
            stop(running, StopMode.FAST);
            stop(crashed, StopMode.FAST);
            promote(b);
            follow(running, b);
            for (int segment = 0; segment < 3; segment++) {
                insert(b, "abandoned", running);
                b.sql("SELECT pg_switch_wal()");
            }
            b.sql("CHECKPOINT");
            insert(b, "abandoned", running);
            running.sql("CHECKPOINT");
            // Without a restartpoint, pg_control can still show timeline 1.
            follow(crashed, b);
            insert(b, "abandoned", crashed);
            stop(crashed, StopMode.KILL);
            stop(b, StopMode.FAST);
            createTimeline(a);

            for (Node node : List.of(running, crashed, b)) {
                assertDiverged(node, a, true);
                assertRewinds(node, a);
                assertThat(rows(node)).contains("kept").doesNotContain("abandoned");
            }
        }
    }

    @Test
    void anInterruptedRewindBlocksEveryStartAndIsRepeated() throws Exception {
        try (Node a = node(base, "a");
                Node b = node(base, "b")) {
            bootstrap(a, b);
            promote(b);
            insert(b, "abandoned");
            stop(b, StopMode.FAST);
            createTimeline(a);
            assertDiverged(b, a, true);

            String postgres = Node.binaries().resolve("postgres").toString();
            String singleUser = "[ \"$1\" = --single ] || exec " + postgres + " \"$@\"\n";
            assertInterrupted(b, a, "postgres", singleUser + "exit 1");
            // The server is killed after it has switched timelines.
            String killed = "echo \"COPY (SELECT) TO PROGRAM 'kill -9 \\$PPID'\" | ";
            assertInterrupted(b, a, "postgres", singleUser + killed + postgres + " \"$@\"");
            assertInterrupted(b, a, "pg_rewind", "echo 'could not connect'; exit 1");
            assertInterrupted(b, a, "pg_rewind", "echo 'no rewind required'");

            // Meanwhile the leader reaches the number of the private timeline.
            int timeline = b.observe().control().orElseThrow().timeline();
            for (int current = 2; current < timeline; current++) {
                createTimeline(a);
            }
            assertRewinds(b, a);
            assertThat(rows(b)).contains("kept").doesNotContain("abandoned");
        }
    }

    private static void createTimeline(Node primary) throws Exception {
        insert(primary, "kept");
        stop(primary, StopMode.FAST);
        startWithoutUpstream(primary);
        promote(primary);
    }

    private void assertInterrupted(Node node, Node leader, String program, String script)
            throws Exception {
        Path file = Files.writeString(base.resolve(program), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        node.programs = Map.of(program, Node.binaries().relativize(file).toString());
        node.reopen();
        assertThat(node.run(new PostgresAction.Rewind(leader.member(Role.PRIMARY))))
                .as(script)
                .isInstanceOf(ActionResult.Failed.class);
        node.programs = Map.of();
        node.reopen();
        for (PostgresAction start :
                List.of(
                        new PostgresAction.StartPrimary(LIMIT),
                        new PostgresAction.StartStandby(Optional.empty(), LIMIT, "start"),
                        new PostgresAction.CrashRecovery())) {
            assertThat(node.run(start))
                    .as(script)
                    .isInstanceOfSatisfying(
                            ActionResult.Failed.class,
                            failed -> assertThat(failed.reason()).contains("did not finish"));
        }
        assertDiverged(node, leader, true);
    }
}
