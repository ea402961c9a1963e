package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.awaitReceived;
import static io.matriarch.postgres.Standbys.cloneFrom;
import static io.matriarch.postgres.Standbys.delayReplay;
import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.Standbys.start;
import static io.matriarch.postgres.Standbys.status;
import static io.matriarch.postgres.Standbys.stop;
import static io.matriarch.postgres.Standbys.wal;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.wal.WalDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standby fetches the WAL that it lacks from another standby, after the primary has died. */
@Tag("real")
@Tag("long")
class WalFetcherTest {
    private static final int ROWS = 20_000;

    @TempDir Path base;
    private Node primary;
    private Node source;
    private Node local;

    @BeforeEach
    void bootstrap() throws Exception {
        primary = new Node(base, "primary");
        source = new Node(base, "source");
        local = new Node(base, "local");
        primary.mustRun(new PostgresAction.Bootstrap());
        primary.sql("CREATE TABLE t (n int)");
    }

    @AfterEach
    void stopAll() {
        List.of(primary, source, local).forEach(Node::close);
    }

    @Test
    void streamsWithoutASlotUntilThereIsALeader() throws Exception {
        cloneBoth();
        local.useSlots = true;
        local.reopen();
        commitOnSourceOnly();
        WalPosition target = wal(source);
        Cluster cluster = new Cluster(primary).with(source).with(local);
        cluster.losesLeader();

        fetch(target);
        assertThat(status(local).streaming()).isTrue();
        assertThat(local.sql("SHOW primary_slot_name")).isEmpty();
        local.mustRun(new PostgresAction.Follow(Optional.of(source.upstream())));
        eventually().until(() -> local.sql("SHOW primary_slot_name").equals("local"));

        WalPosition beyond = new WalPosition(target.branch(), new Lsn(target.end().bytes() + 800));
        assertThat(reason(beyond))
                .contains(beyond.end() + " on", target.end() + " on", "is valid only up to");
        local.parameters.put("work_mem", "5MB");
        local.ports().actions().requestReload();
        cluster.apply(local, Map.of());
        eventually().until(() -> local.sql("SHOW work_mem").equals("5MB"));
        assertThat(local.sql("SHOW primary_slot_name")).isEmpty();

        source.mustRun(new PostgresAction.Promote(1));
        cluster.leads(source);
        cluster.apply(local, Map.of());
        eventually().until(() -> local.sql("SHOW primary_slot_name").equals("local"));
        assertNoTemporaryFiles();
    }

    @Test
    void overridesASlotInAnIncludedFile() throws Exception {
        cloneBoth();
        commitOnSourceOnly();
        Files.writeString(
                local.data().resolve("postgresql.base.conf"),
                "primary_slot_name = 'only_on_the_primary'\n",
                StandardOpenOption.APPEND);
        restart(local);

        fetch(wal(source));
        assertThat(local.sql("SHOW primary_slot_name")).isEmpty();
        assertThat(status(local).streaming()).isTrue();
        assertPromotionKeepsAllRows();
    }

    @Test
    void copiesTheBacklogOfARestartedSourceWithoutARestart() throws Exception {
        delayReplay(source);
        cloneBoth();
        commitOnSourceOnly();
        restart(source);
        WalPosition target = wal(source);
        ServerProcess postmaster = local.postmaster();

        WalPosition twin =
                new WalPosition(
                        new Branch(2, List.of(new Branch.Switchpoint(1, new Lsn(8)))),
                        target.end());
        assertThat(reason(twin)).contains("diverged");
        fetch(target);
        assertThat(local.postmaster()).isEqualTo(postmaster);
        String copied =
                WalDirectory.read(local.data())
                        .segmentName(
                                new WalDirectory.Timeline(1, List.of()), target.end().bytes() - 1);
        assertThat(local.data().resolve("pg_wal/archive_status/" + copied + ".done")).exists();
        assertThat(local.observe().upstream().orElseThrow().connUrl()).isEqualTo(source.url());
        assertPromotionKeepsAllRows();
    }

    @Test
    void copiesIntoAStandbyThatHasABacklog() throws Exception {
        delayReplay(local);
        cloneBoth();
        primary.sql("CREATE TABLE delayed (n int)");
        commitOnSourceOnly();
        restart(local);
        wal(local);

        fetch(wal(source));
        assertPromotionKeepsAllRows();
    }

    @Test
    void copiesALaterTimeline() throws Exception {
        delayReplay(local);
        cloneBoth();
        primary.sql("CREATE TABLE delayed (n int)");
        detachLocal();
        primary.sql("SELECT pg_switch_wal()");
        stop(primary, StopMode.FAST);
        start(primary, Optional.empty());
        primary.mustRun(new PostgresAction.Promote(2));
        commit();
        WalPosition target = wal(source);
        assertThat(target.branch().timeline()).isEqualTo(3);

        fetch(target);
        assertPromotionKeepsAllRows();
        assertThat(status(local).timeline()).isEqualTo(4);
    }

    @Test
    void reportsARefusedLogin() throws Exception {
        delayReplay(source);
        primary.sql("ALTER ROLE rewinder NOLOGIN");
        cloneBoth();
        commitOnSourceOnly();
        restart(source);
        WalPosition target = wal(source);
        Path rules = source.data().resolve("pg_hba.conf");
        String before = Files.readString(rules);
        Files.writeString(rules, "host all postgres 127.0.0.1/32 reject\n" + before);
        PromotionTest.signal("HUP", source.postmaster());
        eventually().until(() -> reason(target).contains("pg_hba.conf rejects"));

        Files.writeString(rules, before);
        PromotionTest.signal("HUP", source.postmaster());
        fetch(target);
    }

    private void cloneBoth() {
        cloneFrom(primary, source);
        cloneFrom(primary, local);
    }

    private void commitOnSourceOnly() throws Exception {
        detachLocal();
        commit();
    }

    private void detachLocal() throws Exception {
        awaitReceived(primary, local);
        stop(local, StopMode.FAST);
        start(local, Optional.empty());
    }

    /** Writes to two segments, and kills the primary. */
    private void commit() throws Exception {
        primary.sql("INSERT INTO t VALUES (0)");
        primary.sql("SELECT pg_switch_wal()");
        primary.sql("INSERT INTO t SELECT generate_series(2, " + ROWS + ")");
        awaitReceived(primary, source);
        stop(primary, StopMode.IMMEDIATE);
        eventually().until(() -> !status(source).streaming());
    }

    private static void restart(Node standby) {
        stop(standby, StopMode.IMMEDIATE);
        start(standby, Optional.empty());
    }

    private ActionResult attempt(WalPosition target) {
        return local.run(new PostgresAction.FetchWal(source.member(Role.REPLICA), target));
    }

    private String reason(WalPosition target) {
        return ((ActionResult.NotYet) attempt(target)).reason();
    }

    private void fetch(WalPosition target) {
        assertThat(wal(local).end()).isLessThan(target.end());
        eventually()
                .untilAsserted(
                        () -> assertThat(attempt(target)).isEqualTo(new ActionResult.Succeeded()));
        assertThat(status(local).wal()).contains(target);
        assertNoTemporaryFiles();
    }

    private void assertNoTemporaryFiles() {
        assertThat(local.data().resolve("pg_wal")).isDirectoryNotContaining("glob:**/matriarch.*");
    }

    private void assertPromotionKeepsAllRows() throws Exception {
        local.mustRun(new PostgresAction.Promote(0));
        assertThat(local.sql("SELECT count(*) FROM t")).isEqualTo("" + ROWS);
    }
}
