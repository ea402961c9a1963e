package io.matriarch.postgres.bootstrap;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.replication.PromotionTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real")
class SlowFirstConnectionTest {
    @TempDir Path base;

    @Test
    void aConnectionTimeoutDoesNotFailTheBootstrap() throws Exception {
        try (Node a = new Node(base, "a");
                LogLines log = new LogLines(Bootstrapper.class)) {
            a.parameters.put("pre_auth_delay", "10");
            a.reopen();
            CompletableFuture<ActionResult> bootstrap = a.begin(new PostgresAction.Bootstrap());
            eventually()
                    .until(() -> bootstrap.isDone() || log.lines().toString().contains("retrying"));
            assertThat(bootstrap).isNotDone();

            Files.writeString(a.data().resolve("postgresql.auto.conf"), "pre_auth_delay = 0\n");
            PromotionTest.signal("HUP", a.postmaster());

            assertThat(bootstrap.join().succeeded()).isTrue();
            assertThat(a.sql("SELECT count(*) FROM pg_roles WHERE rolreplication")).isEqualTo("2");
        }
    }
}
