package io.matriarch.postgres.conf;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.PendingChange;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A parameter that a standby needs as much of as its primary, changed in both orders. */
@Tag("real")
@Tag("version-dependent")
class StandbyMinimumsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static final Settings QUICK =
            DynamicConfig.settings(Map.of("loop_wait", 1, "retry_timeout", 3)).settings();

    @TempDir Path base;

    @Test
    void aStandbyGetsOnWhicheverIsRestartedFirst() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            b.useSlots = false;
            b.postgres.close();
            b.open();
            a.bootstrap();
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));

            configure(a, "120");
            a.mustRun(new PostgresAction.Restart(LIMIT));
            eventually().until(b::standsStill);
            eventually()
                    .until(
                            () -> {
                                apply(b, "100");
                                return !b.observe().postmasterAlive();
                            });
            b.mustRun(
                    new PostgresAction.StartStandby(
                            Optional.of(a.upstream()), LIMIT, "starting as a secondary"));
            assertThat(b.sql("SHOW max_connections")).isEqualTo("120");
            assertThat(b.observe().pendingRestart())
                    .isEqualTo(Map.of("max_connections", new PendingChange("120", "100")));

            b.parameters.put("work_mem", "5MB");
            apply(b, "100");
            eventually().until(() -> b.sql("SHOW work_mem"), "5MB"::equals);
            eventually()
                    .during(Duration.ofSeconds(1))
                    .until(() -> b.observe().pendingRestart().containsKey("max_connections"));
            apply(b, "120");
            eventually().until(() -> b.observe().pendingRestart().isEmpty());

            configure(a, "60");
            configure(b, "60");
            b.mustRun(new PostgresAction.Restart(LIMIT));
            assertThat(b.sql("SHOW max_connections")).isEqualTo("120");
            a.mustRun(new PostgresAction.Restart(LIMIT));
            String end = a.sql("SELECT pg_current_wal_lsn()");
            eventually()
                    .until(
                            () ->
                                    b.sql("SELECT pg_last_wal_replay_lsn() >= '" + end + "'")
                                            .equals("t"));
            b.mustRun(new PostgresAction.Restart(LIMIT));
            assertThat(b.sql("SHOW max_connections")).isEqualTo("60");
            assertThat(b.observe().pendingRestart()).isEmpty();
        }
    }

    /** Before a restart can take it: it is applied by a thread of its own. */
    private static void configure(Node node, String connections) {
        apply(node, connections);
        eventually()
                .until(
                        () ->
                                Optional.ofNullable(
                                                node.observe()
                                                        .pendingRestart()
                                                        .get("max_connections"))
                                        .filter(change -> change.newValue().equals(connections))
                                        .isPresent());
    }

    private static void apply(Node node, String connections) {
        node.parameters.put("max_connections", connections);
        node.apply(QUICK, Optional.empty());
    }
}
