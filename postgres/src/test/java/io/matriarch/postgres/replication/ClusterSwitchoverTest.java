package io.matriarch.postgres.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.matriarch.engine.model.OtherSite;
import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.clone.UnfinishedCopyTest;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A primary cluster and its standby cluster exchange roles. Each cluster is one server here. */
@Tag("real")
@Tag("long")
class ClusterSwitchoverTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Upstream ARCHIVE = Upstream.otherSite("");
    private static final String SUM = "SELECT sum(x) FROM t";

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.matriarch.postgres");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @TempDir Path base;
    private Path archive;

    @BeforeEach
    void prepare() throws Exception {
        archive = UnfinishedCopyTest.own(Files.createDirectory(base.resolve("archive")));
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void detachLog() {
        logger.detachAppender(log);
    }

    @Test
    void clustersThatShareOnlyAnArchiveSwitchOverAndBack() throws Exception {
        String command = "test ! -f %1$s/%%f && cp %%p %1$s/new && mv %1$s/new %1$s/%%f";
        try (Node a = archiving("a", command.formatted(archive));
                Node b = archiving("b", command.formatted(archive))) {
            a.mustRun(new PostgresAction.Bootstrap());
            a.sql("CREATE TABLE t AS SELECT 1 AS x");
            b.mustRun(new PostgresAction.CloneOtherSite(Upstream.otherSite(a.url())));
            stop(b);
            start(b, ARCHIVE);

            switchOver(a, b);
            assertThat(a.sql(SUM)).isEqualTo("3");
            switchOver(b, a);
            assertThat(b.sql(SUM)).isEqualTo("5");
            assertThat(messages()).noneMatch(line -> line.contains("could not archive"));
        }
    }

    private static void switchOver(Node from, Node to) throws Exception {
        from.sql("INSERT INTO t VALUES (1)");
        stop(from);
        start(from, ARCHIVE);
        to.mustRun(new PostgresAction.Promote(0));
        to.sql("INSERT INTO t VALUES (1)");
        to.sql("SELECT pg_switch_wal()");
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(from.sql(SUM)).isEqualTo(to.sql(SUM)));
    }

    @Test
    void aDemotedPrimaryStaysStoppedUntilTheArchiveHasAllItsWal() throws Exception {
        Path script = Files.writeString(base.resolve("archive.sh"), "cp $1 " + archive + "/$2\n");
        String working = Files.readString(script);
        try (Node a = archiving("a", "sh " + script + " %p %f");
                Node b = archiving("b", "true")) {
            a.startTimeout = Duration.ofSeconds(8);
            a.reopen();
            a.mustRun(new PostgresAction.Bootstrap());
            b.mustRun(new PostgresAction.CloneOtherSite(Upstream.otherSite(a.url())));
            stop(b);
            start(b, ARCHIVE);
            Files.writeString(script, "echo disk full; exit 1\n");
            a.sql("CREATE TABLE t AS SELECT 7 AS x");
            stop(a);

            assertPostponed(a, "disk full");
            Files.writeString(script, "sleep 600\n");
            assertPostponed(a, "within 8 s");

            Files.writeString(script, working);
            start(a, ARCHIVE);
            b.mustRun(new PostgresAction.Promote(0));
            assertThat(b.sql(SUM)).isEqualTo("7");
        }
    }

    private static void assertPostponed(Node node, String reason) {
        assertThat(node.run(new PostgresAction.StartStandby(Optional.of(ARCHIVE), LIMIT, "start")))
                .isInstanceOfSatisfying(
                        ActionResult.NotYet.class,
                        result -> assertThat(result.reason()).contains(reason, ".done"));
    }

    @Test
    void aFailingArchiveCommandDoesNotDelayADemotionWithStreaming() throws Exception {
        try (Node a = archiving("a", "echo disk full; exit 1")) {
            // The server is its own upstream, so it contacts nothing else.
            int port = URI.create(a.url()).getPort();
            a.site =
                    OtherSite.of(
                            Map.of("standby_cluster", Map.of("host", "127.0.0.1", "port", port)));
            a.reopen();
            a.mustRun(new PostgresAction.Bootstrap());
            stop(a);

            start(a, Upstream.of(a.site.orElseThrow()));

            assertThat(messages())
                    .anyMatch(
                            line ->
                                    line.contains("could not archive")
                                            && line.contains("disk full"));
        }
    }

    /** The original server goes on writing to that segment, and archives it when it is full. */
    @Test
    void aColdCopyOfAPrimaryArchivesNothing() throws Exception {
        try (Node a = archiving("a", "cp %p " + archive + "/%f")) {
            a.mustRun(new PostgresAction.Bootstrap());
            stop(a);
            List<String> archived = List.of(archive.toFile().list());
            a.reopen();
            start(a, ARCHIVE);
            assertThat(archive.toFile().list()).containsExactlyInAnyOrderElementsOf(archived);
        }
    }

    @Test
    void thePromotionWaitsALimitedTimeForTheDemotedCluster() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            Upstream site = Upstream.otherSite(a.url());
            PostgresAction catchUp = new PostgresAction.CatchUp(site);
            a.mustRun(new PostgresAction.Bootstrap());
            b.mustRun(new PostgresAction.CloneOtherSite(site));
            stop(b);
            a.sql("CREATE TABLE t AS SELECT 7 AS x");
            stop(a);
            start(b, ARCHIVE);

            CompletableFuture<ActionResult> cancelled = new CompletableFuture<>();
            ActionPort.Running running = b.begin(catchUp, cancelled);
            await().during(Duration.ofSeconds(1)).until(() -> !cancelled.isDone());
            running.cancel();
            assertThat(cancelled.get(3, TimeUnit.SECONDS))
                    .isInstanceOf(ActionResult.Cancelled.class);

            CompletableFuture<ActionResult> waiting = b.begin(catchUp);
            await().during(Duration.ofSeconds(1)).until(() -> !waiting.isDone());
            start(a, ARCHIVE);
            assertThat(waiting.get(20, TimeUnit.SECONDS)).isInstanceOf(ActionResult.Behind.class);
            await().atMost(LIMIT).until(() -> b.run(catchUp).succeeded());
            await().atMost(LIMIT).ignoreExceptions().until(() -> b.sql(SUM).equals("7"));

            stop(a);
            assertThat(b.begin(catchUp).get(20, TimeUnit.SECONDS))
                    .isEqualTo(new ActionResult.Succeeded());
            assertThat(messages()).anyMatch(line -> line.contains("are lost"));
        }
    }

    private Node archiving(String name, String command) throws Exception {
        Node node = new Node(base, name);
        node.parameters.put("archive_mode", "on");
        node.parameters.put("archive_command", command);
        node.parameters.put("wal_retrieve_retry_interval", "200ms");
        node.recoveryConf = Map.of("restore_command", "cp " + archive + "/%f %p");
        node.site = OtherSite.of(Map.of("standby_cluster", node.recoveryConf));
        node.reopen();
        return node;
    }

    private List<String> messages() {
        synchronized (log) {
            return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        }
    }

    private static void start(Node node, Upstream upstream) {
        node.mustRun(new PostgresAction.StartStandby(Optional.of(upstream), LIMIT, "start"));
    }

    private static void stop(Node node) {
        node.mustRun(new PostgresAction.Stop(StopMode.FAST, true, Optional.empty(), "stop"));
    }
}
