package io.matriarch.postgres.rewind;

import static io.matriarch.postgres.rewind.Servers.bootstrap;
import static io.matriarch.postgres.rewind.Servers.insert;
import static io.matriarch.postgres.rewind.Servers.node;
import static io.matriarch.postgres.rewind.Servers.promote;
import static io.matriarch.postgres.rewind.Servers.rows;
import static io.matriarch.postgres.rewind.Servers.stop;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rewound server opens only after it has replayed a record that follows the rewind. */
@Tag("real")
@Tag("long")
class IdlePrimaryTest {
    @TempDir Path base;

    @Test
    void aMemberOpensAfterARewindAtTheStartOfASegment() throws Exception {
        try (Node a = node(base, "a");
                Node b = node(base, "b")) {
            bootstrap(a, b);
            promote(b);
            insert(a, "discarded");
            stop(a, StopMode.FAST);
            // A session that sets hint bits would write WAL.
            b.sql("VACUUM FREEZE");
            b.sql("ALTER SYSTEM SET synchronous_standby_names = 'a'");
            b.sql("SELECT pg_reload_conf()");
            // It would write one more record within 15 s.
            ProcessFreezer.freeze(
                    Long.parseLong(
                            b.sql(
                                    "SELECT pid FROM pg_stat_activity WHERE backend_type = 'background writer'")));
            b.sql("SELECT pg_switch_wal()");

            a.mustRun(new PostgresAction.Rewind(b.member(Role.PRIMARY)));

            a.mustRun(
                    new PostgresAction.StartStandby(
                            Optional.of(b.upstream()), Duration.ofSeconds(20), "start"));
            assertThat(rows(a)).isEqualTo("common");
        }
    }
}
