package io.matriarch.postgres.rewind;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A primary that ended without a shutdown follows its successor if that has all of its rows. */
@Tag("real")
@Tag("version-dependent")
class CrashedPrimaryTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path base;

    @Test
    void onlyRowsThatNobodyElseHasAreADivergence() throws Exception {
        try (Node a = node("a1");
                Node b = node("b1")) {
            a.bootstrap();
            a.sql("CREATE TABLE t (x int)");
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            a.sql("INSERT INTO t VALUES (1)");
            eventually().until(() -> b.sql("SELECT count(*) FROM t").equals("1"));

            a.mustRun(stop(StopMode.KILL));
            b.mustRun(new PostgresAction.Promote(0));
            b.sql("INSERT INTO t VALUES (2)");
            assertThat(a.observe().control().orElseThrow().clusterState())
                    .isEqualTo("in production");
            assertThat(a.run(new PostgresAction.CheckDivergence(b.member(Role.PRIMARY))))
                    .as("all of its rows were received")
                    .isEqualTo(new ActionResult.Divergence(false));
            a.mustRun(standbyOf(b));
            eventually().until(() -> a.sql("SELECT count(*) FROM t").equals("2"));

            a.mustRun(stop(StopMode.FAST));
            b.sql("INSERT INTO t VALUES (3)");
            b.mustRun(stop(StopMode.KILL));
            a.mustRun(standbyOf(b));
            a.mustRun(new PostgresAction.Promote(0));
            assertThat(b.run(new PostgresAction.CheckDivergence(a.member(Role.PRIMARY))))
                    .as("a row that nobody has received")
                    .isEqualTo(new ActionResult.Divergence(true));
        }
    }

    private Node node(String name) throws Exception {
        Node node = new Node(base, name);
        node.useSlots = false;
        node.open();
        return node;
    }

    private static PostgresAction standbyOf(Node upstream) {
        return new PostgresAction.StartStandby(Optional.of(upstream.upstream()), LIMIT, "start");
    }

    private static PostgresAction stop(StopMode mode) {
        return new PostgresAction.Stop(mode, false, Optional.empty(), "stop");
    }
}
