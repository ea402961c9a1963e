package io.matriarch.postgres.sql;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.server.ServerParts;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real")
@Tag("version-dependent")
class LoginTriggersTest {
    @TempDir Path base;

    @Test
    void noLoginOfTheDaemonWaitsForALostStandby() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.bootstrap();
            assumeTrue(
                    PostgresFeature.LOGIN_TRIGGERS.isIn(a.major()),
                    "this version has no login triggers");
            a.ports().actions().awaitStandbys(StandbyNames.all(List.of("lost")));
            eventually().until(() -> a.sql("SHOW synchronous_standby_names").contains("lost"));
            a.sql(
                    """
                    SET synchronous_commit = local;
                    CREATE TABLE audit (who name);
                    CREATE FUNCTION audit() RETURNS event_trigger SECURITY DEFINER LANGUAGE plpgsql
                      AS 'BEGIN INSERT INTO public.audit VALUES (session_user); END';
                    CREATE EVENT TRIGGER audit ON login EXECUTE FUNCTION audit()
                    """);
            a.postmaster().kill();
            eventually().until(() -> !a.observeOnce().postmasterAlive());
            eventually()
                    .until(
                            () ->
                                    a.run(new PostgresAction.StartPrimary(Standbys.LIMIT))
                                            .succeeded());
            FutureTask<String> client = new FutureTask<>(() -> a.sql("SELECT 1"));
            new Thread(client).start();
            eventually().until(() -> a.observe().status().isPresent());

            try (Connection daemon = Sql.monitor(new ServerParts(a).installation.get().login())) {
                String waiting = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
                eventually().until(() -> Sql.column(daemon, waiting).size() == 1);
            }
            // This role is no superuser, so its login fires the trigger.
            try (Connection rewind =
                    Sql.regularMonitor(
                            Addresses.remote(a.config(), a.url(), a.config().rewind()))) {
                assertThat(Sql.column(rewind, "SELECT 1")).containsExactly("1");
            }

            a.ports().actions().awaitStandbys(StandbyNames.OFF);
            eventually()
                    .until(
                            () ->
                                    a.observe()
                                            .status()
                                            .filter(it -> it.synchronous().names().count() == 0)
                                            .isPresent());
            assertThat(client.get(Standbys.LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("1");
            assertThat(a.sql("SELECT count(*) FROM audit WHERE who = 'postgres'")).isEqualTo("2");
            aFailingTriggerDoesNotStopARewind(a);
        }
    }

    private void aFailingTriggerDoesNotStopARewind(Node a) throws Exception {
        try (Node b = new Node(base, "b")) {
            Standbys.cloneFrom(a, b);
            b.mustRun(new PostgresAction.Promote(0));
            b.sql("DROP TABLE audit; CHECKPOINT");
            a.sql("CREATE TABLE lost ()");
            a.mustRun(new PostgresAction.Rewind(b.member(Role.PRIMARY)));
        }
    }
}
