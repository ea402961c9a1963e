package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.LocalPostgres;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standby is promoted while somebody waits for it, and never later. */
@Tag("real")
@Tag("version-dependent")
public class PromotionTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final PostgresAction STANDBY =
            new PostgresAction.StartStandby(Optional.empty(), LIMIT, "starting");

    @TempDir Path base;

    @Test
    void whatIsGivenUpOrLeftBehindPromotesNobody() throws Exception {
        try (Node node = new Node(base, "p1")) {
            becomeStandby(node);
            Path request = node.data().resolve("promote");

            // A daemon was killed between the file and the signal; any child's signal would do.
            Files.createFile(request);
            node.open();
            assertThat(request).as("after the next daemon's start").doesNotExist();
            signal("USR1", node.postmaster());
            assertThat(node.observe().status().orElseThrow().inRecovery()).isTrue();

            aStalledPromotionIsGivenUp(node);
            assertThat(request).doesNotExist();
            node.mustRun(STANDBY);
            assertThat(node.observe().status().orElseThrow().inRecovery()).isTrue();

            node.mustRun(new PostgresAction.Promote(0));
            eventually().until(() -> node.observe().takesWrites());
            assertThat(request).doesNotExist();
        }
    }

    @Test
    void theNextDaemonKnowsOfAPromotionThatHangs() throws Exception {
        try (Node node = new Node(base, "p2")) {
            Path gate = node.home.resolve("gate");
            String hang = "touch %1$s; while test -e %1$s; do sleep 0.05; done".formatted(gate);
            node.recoveryConf = Map.of("recovery_end_command", hang);
            node.reopen();
            becomeStandby(node);
            LocalPostgres earlier = node.postgres;
            try {
                CompletableFuture<ActionResult> promotion =
                        node.begin(new PostgresAction.Promote(0));
                eventually().until(() -> Files.exists(gate));

                node.open();
                LocalState found = node.observe();
                assertThat(found.status().orElseThrow().inRecovery()).isTrue();
                assertThat(found.role()).isEqualTo(Role.PROMOTED);

                Files.delete(gate);
                promotion.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
                eventually().until(() -> node.observe().role() == Role.PRIMARY);
            } finally {
                earlier.close();
            }
        }
    }

    /** Recovery stands still, so that the request is withdrawn before it is taken up. */
    @Test
    void andCanAskForItAgain() throws Exception {
        try (Node node = new Node(base, "p3")) {
            becomeStandby(node);
            String pid =
                    node.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'");
            ServerProcess recovery = ServerProcess.of(Long.parseLong(pid)).orElseThrow();
            ProcessFreezer.freeze(recovery.pid());
            LocalPostgres earlier = node.postgres;
            try {
                CompletableFuture<ActionResult> first = node.begin(new PostgresAction.Promote(0));
                eventually().until(() -> node.progress.contains(new ActionProgress.Promoted()));
                node.open();
                ProcessFreezer.thaw(recovery.pid());
                // PostgreSQL 12 and 13 promote on the signal alone, also without the request file.
                if (node.major() > 13) {
                    assertThat(node.observe().role()).isEqualTo(Role.PROMOTED);
                }

                node.mustRun(new PostgresAction.Promote(0));
                eventually().until(() -> node.observe().takesWrites());
                first.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            } finally {
                earlier.close();
            }
        }
    }

    private static void becomeStandby(Node node) {
        node.bootstrap();
        node.mustRun(new PostgresAction.Stop(StopMode.FAST, false, Optional.empty(), "stop"));
        node.mustRun(STANDBY);
    }

    /** The postmaster stands still, so it hears the request only when nobody waits any more. */
    private static void aStalledPromotionIsGivenUp(Node node) throws Exception {
        ServerProcess postmaster = node.postmaster();
        ProcessFreezer.freeze(postmaster.pid());
        CompletableFuture<Void> asked = new CompletableFuture<>();
        CompletableFuture<ActionResult> result = new CompletableFuture<>();
        ActionPort.Running promotion =
                node.ports()
                        .actions()
                        .start(
                                new PostgresAction.Promote(0),
                                new ActionPort.ActionListener() {
                                    @Override
                                    public void progress(ActionProgress step) {
                                        if (step instanceof ActionProgress.Promoted) {
                                            asked.complete(null);
                                        }
                                    }

                                    @Override
                                    public void finished(ActionResult last) {
                                        result.complete(last);
                                    }
                                });
        asked.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        promotion.cancel();
        assertThat(result.get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOf(ActionResult.Cancelled.class);

        assertThat(postmaster.alive()).as("a server that was asked to promote").isFalse();
        assertThat(node.observe().postmasterAlive()).isFalse();
    }

    public static void signal(String name, ServerProcess process) throws Exception {
        new ProcessBuilder("sh", "-c", "kill -s \"$0\" \"$1\"", name, "" + process.pid())
                .start()
                .waitFor();
    }
}
