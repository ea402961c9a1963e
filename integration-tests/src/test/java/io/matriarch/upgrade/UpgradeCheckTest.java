package io.matriarch.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.election.Node;
import io.matriarch.lab.LabPlan;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The check names what would make pg_upgrade or the first start fail, and changes nothing. */
@Tag("long")
class UpgradeCheckTest {
    /** From 15 to 17: what breaks the cluster, what repairs it, and what the check must name. */
    private static final String CASES =
            """
    create view v as select buffers_backend from pg_stat_bgwriter | drop view v | buffers_backend does not exist
    create table t (a aclitem) | drop table t | public.t.a
    create extension adminpack | drop extension adminpack | extension "adminpack"
    alter role app set force_parallel_mode = off | alter role app reset all | force_parallel_mode
    create function f() returns text return (select max(daticulocale) from pg_database) | drop function f | daticulocale
    grant execute on function pg_create_logical_replication_slot to app | drop owned by app | pg_create_logical_replication_slot
    create table p (a int not null); create table c () inherits (p); alter table c alter a drop not null | drop table c, p | NOT NULL
    create database closed allow_connections false | drop database closed | closed
    alter system set vacuum_defer_cleanup_age = 0 | alter system reset all | vacuum_defer_cleanup_age
    alter system set session_preload_libraries = adminpack | alter system reset all | could not access file "adminpack"
    alter role app set session_preload_libraries = adminpack | alter role app reset all | role "app" could not log in
    """;

    private static final String PLAIN_UPGRADE =
            """
    rm -rf plain; mkdir plain; cd plain
    $old/pg_basebackup -h 127.0.0.1 -p $port -U replicator -c fast -N -D old -T $OLDPWD/node1-space=$PWD/space
    : >old/postgresql.conf; echo local all all trust >old/pg_hba.conf
    $old/postgres --single -F -D old postgres </dev/null
    $new/initdb -U postgres -E UTF8 -k -N new
    $new/pg_upgrade --link -N -U postgres -b $old -B $new -d old -D new && cp old/postgresql.auto.conf new &&
        $new/pg_ctl start -D new -l log -o "-h '' -k $PWD" && $new/psql -h $PWD -U app postgres -c '' && echo SERVES
    [ ! -e new/postmaster.pid ] || $new/pg_ctl stop -D new
    """;

    @RegisterExtension final UpgradeLab lab = new UpgradeLab();
    private final SoftAssertions softly = new SoftAssertions();

    @Test
    void namesTheCauseForClustersThatFailAPlainUpgrade() throws Exception {
        Node leader = lab.withMembers(1).start(LabPlan.Store.ETCD3, 15);
        long postmaster = leader.postmaster();
        leader.execute("create role app login");
        assertThat(plainUpgrade()).contains("SERVES");
        for (String line : CASES.lines().toList()) {
            String[] columns = line.split(" \\| ");
            leader.execute(columns[0]);
            softly.assertThat(plainUpgrade()).as(line).doesNotContain("SERVES");
            softly.assertThat(check(17)).as(line).contains("Cannot run", columns[2]);
            leader.execute(columns[1]);
        }
        softly.assertAll();
        assertThat(leader.postmaster()).isEqualTo(postmaster);
        lab.verify(15, List.of(leader));
        lab.verifyClean(15);
    }

    private String plainUpgrade() throws Exception {
        return lab.shell(
                "old=%s; new=%s; port=%d; export PGPASSWORD=%s\n"
                                .formatted(
                                        UpgradeLab.binDir(15),
                                        UpgradeLab.binDir(17),
                                        lab.cluster.lab().member("node1").postgresPort(),
                                        lab.cluster.lab().password())
                        + PLAIN_UPGRADE);
    }

    /** Debian's 15 and conda-forge's 17 are built with different versions of ICU. */
    @Test
    void passesAnUnusualClusterAndNamesChangedCollations() throws Exception {
        Node leader = lab.withMembers(1).start(LabPlan.Store.ETCD3, 15);
        leader.execute("create table words (w text collate \"de-x-icu\" primary key)");
        leader.execute(
                "create database \"it's \"\"a=b\"\" ü\" tablespace extra template template0 encoding 'SQL_ASCII' locale 'C'");
        leader.execute(
                "create role app login; alter role app set work_mem = '1MB'; create extension hstore; create materialized view m as select 1");
        leader.execute(
                "create table \"Parted\" (n int) partition by list (n); create table part partition of \"Parted\" default; insert into part values (1)");
        leader.execute("create database frozen");
        leader.execute("alter database frozen set role app");
        leader.execute("alter database frozen set default_transaction_read_only = on");
        leader.execute("alter system set shared_buffers = '4TB'");

        assertThat(check(17)).contains("Plan for", "\"de-x-icu\"", "REINDEX", "not rehearsed");

        leader.execute("alter system reset all");
        assertThat(lab.upgrade("--bin-dir", UpgradeLab.binDir(17)).succeed())
                .doesNotContain("could not");
        assertThat(leader.column("select tablename from pg_stats")).contains("Parted");
    }

    @Test
    void reachesNoOtherServerAndKeepsElevenSubscriptions() throws Exception {
        Node leader =
                lab.withMembers(2)
                        .start(
                                LabPlan.Store.ETCD3,
                                17,
                                "max_replication_slots: 20",
                                "max_active_replication_origins: 20",
                                "max_logical_replication_workers: 0",
                                "archive_mode: 'on'",
                                "archive_command: pwd >>@DIRECTORY@/places");
        lab.configure(
                Map.of(
                        "callbacks",
                        Map.of("on_major_upgrade", "/bin/true"),
                        "parameters",
                        Map.of("synchronized_standby_slots", "node2")));
        leader.execute(
                "create function tell() returns event_trigger language plpgsql as $$ begin copy (select where false) to program 'pwd >>%s/places'; end $$; create event trigger tell on login execute function tell()"
                        .formatted(lab.directory()));
        try (ServerSocket publisher = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            for (int i = 0; i < 11; i++) {
                leader.execute(
                        "create subscription s%1$d connection 'host=127.0.0.1 port=%2$d' publication p with (connect = false); alter subscription s%1$d enable"
                                .formatted(i, publisher.getLocalPort()));
            }
            // Only a server that starts from now on can run the subscriptions.
            leader.execute("alter system set max_logical_replication_workers = 4");
            softly.assertThat(check(18)).contains("Plan for");
            softly.assertThat(
                            lab.upgrade(
                                            "--bin-dir",
                                            UpgradeLab.binDir(18),
                                            "--check",
                                            "--spare=node2")
                                    .fail())
                    .contains("node2 is in synchronized_standby_slots");
            softly.assertAll();
            publisher.setSoTimeout(1);
            assertThatThrownBy(publisher::accept).isInstanceOf(SocketTimeoutException.class);
            assertThat(lab.directory().resolve("places"))
                    .content()
                    .contains("node1")
                    .doesNotContain("upgrade-check");
            leader.execute("alter system reset all");
        }
        lab.upgrade("--bin-dir", UpgradeLab.binDir(18)).succeed();
        assertThat(leader.value("select count(*) from pg_replication_origin")).isEqualTo("11");
    }

    /** The old server need not know the parameter: it was added in a minor release. */
    @Test
    void keepsASlotWhosePluginMustBeAllowed() throws Exception {
        String plugin = "$libdir/test_decoding";
        lab.beforeStart(
                () -> {
                    Path file = lab.directory().resolve("node1.yml");
                    Files.writeString(
                            file,
                            Files.readString(file)
                                    .replace(
                                            "shared_buffers:",
                                            "output_plugin_libraries: "
                                                    + plugin
                                                    + "\n        shared_buffers:"));
                });
        Node leader = lab.withMembers(1).start(LabPlan.Store.ETCD3, 17, "wal_level: logical");
        leader.execute("select pg_create_logical_replication_slot('orders', '" + plugin + "')");
        lab.background(
                "PGPASSWORD=%s exec %s/pg_recvlogical -h 127.0.0.1 -p %d -U postgres -d postgres -S orders --start -F 1 -s 1 -f changes"
                        .formatted(
                                lab.cluster.lab().password(),
                                UpgradeLab.binDir(17),
                                lab.cluster.lab().member("node1").postgresPort()));
        lab.cluster.await(
                "the consumer",
                () ->
                        leader.value("select active and failover from pg_replication_slots")
                                .equals("t"));

        lab.upgrade("--bin-dir", UpgradeLab.binDir(18)).succeed();
        assertThat(leader.value("select plugin from pg_replication_slots")).isEqualTo(plugin);
    }

    private String check(int major) throws Exception {
        UpgradeLab.Command check = lab.upgrade("--bin-dir", UpgradeLab.binDir(major), "--check");
        check.await();
        return check.output();
    }
}
