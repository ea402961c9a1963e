package io.matriarch.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What real clusters have, and what must not cost them data or a long outage. */
@Tag("long")
class UpgradeSafetyTest {
    private static final String VISITS =
            """
    create table visits (id uuid primary key default gen_random_uuid());
    insert into visits select from generate_series(1, 20000);
    delete from visits where id::text like '__f%';
    create table edited as select 1 as n;
    create index on edited (n);
    create function visit() returns event_trigger language plpgsql as $$ begin
        if current_setting('transaction_read_only') = 'off' then
            set local synchronous_commit = local;
            insert into public.visits default values;
        end if;
    end $$;
    """;

    @RegisterExtension final UpgradeLab lab = new UpgradeLab();
    private final TestCluster cluster = lab.cluster;

    @Test
    void standbysGetWhatWasWrittenWhilePgUpgradeRan() throws Exception {
        Node leader = lab.withMembers(2).start(LabPlan.Store.ETCD3, 17);
        leader.execute(VISITS);
        leader.execute("vacuum visits");
        leader.execute("create event trigger visit on login execute function visit()");
        String binDir =
                lab.binDirWith(
                        18,
                        "echo 'update edited set n = 2' | %s/postgres --single -D old -c config_file=/dev/null postgres"
                                .formatted(UpgradeLab.binDir(17)));

        assertThat(lab.upgrade("--bin-dir", binDir).succeed()).doesNotContain("base backup");

        leader.execute("drop event trigger visit");
        lab.verify(18, cluster.nodes());
        String contents =
                "select (select n from edited) || ' ' || md5(string_agg(id::text, '' order by id::text)) from visits";
        assertThat(cluster.node("node2").value(contents))
                .startsWith("2 ")
                .isEqualTo(leader.value(contents));
        lab.amcheck(18, cluster.nodes());
    }

    @Test
    void aSubscriberMissesNoRowInASwitchoverAfterTheUpgrade() throws Exception {
        Node leader = lab.withMembers(2).start(LabPlan.Store.ETCD3, 17, "wal_level: logical");
        Node standby = cluster.node("node2");
        leader.execute(
                "create table feed (n int primary key); create publication feed for table feed");
        lab.ctl(
                        "edit-config",
                        "demo",
                        "--force",
                        "-s",
                        "slots.feed={type: logical, database: postgres, plugin: pgoutput}")
                .succeed();
        String slots = "select slot_name from pg_replication_slots";
        cluster.await("the slot", () -> standby.column(slots).contains("feed"));
        String bin = UpgradeLab.binDir(18);
        String psql = bin + "/psql -At -h $PWD -p 5432 -U postgres";
        lab.shell(bin + "/initdb --no-sync -U postgres -A trust subscriber");
        lab.background("exec " + bin + "/postgres -D subscriber -h '' -k $PWD -p 5432");
        lab.shell(
                "until %1$s -c 'create table feed (n int primary key)'; do sleep 1; done; %1$s -c \"create subscription feed connection 'host=127.0.0.1,127.0.0.1 port=%2$d,%3$d user=postgres password=%4$s target_session_attrs=primary' publication feed with (create_slot = false, copy_data = false)\""
                        .formatted(psql, port(leader), port(standby), cluster.lab().password()));
        lab.awaitSettled();

        lab.upgrade("--bin-dir", bin).succeed();
        assertThat(standby.column(slots)).contains("feed");

        lab.shell(psql + " -c 'alter subscription feed disable'");
        cluster.await(
                "an idle slot", () -> leader.column(slots + " where not active").contains("feed"));
        leader.execute("insert into feed select generate_series(1, 100)");
        lab.awaitSettled();
        lab.ctl("switchover", "demo", "--force").succeed();
        lab.shell(psql + " -c 'alter subscription feed enable'");
        cluster.await(
                "all rows",
                () -> lab.shell(psql + " -c 'select count(*) from feed'").strip().equals("100"));
    }

    private int port(Node node) throws Exception {
        return cluster.lab().member(node.name()).postgresPort();
    }

    @Test
    void droppingTheOldDebianClusterLeavesTheData() throws Exception {
        Node leader = lab.withMembers(1).start(LabPlan.Store.ETCD3, 15);
        String name = "test-" + UUID.randomUUID();
        lab.shell(
                "mkdir -p etc/15/%1$s; printf '%%s\\n' \"data_directory = '$PWD/node1'\" \"unix_socket_directories = '$PWD/etc'\" >etc/15/%1$s/postgresql.conf; echo manual >etc/15/%1$s/start.conf"
                        .formatted(name));
        lab.upgrade("--bin-dir", UpgradeLab.binDir(17)).succeed();
        lab.upgrade("--finish").succeed();

        String output =
                lab.shell(
                        "PG_CLUSTER_CONF_ROOT=$PWD/etc pg_dropcluster --stop-server 15 "
                                + name
                                + " || true");

        assertThat(leader.dataDirectory().resolve("PG_VERSION")).hasContent("17");
        assertThat(output).contains("specified cluster does not exist");
        lab.verify(17, cluster.nodes());
    }

    @Test
    void rollsBackANewVersionThatDoesNotStartOrServe() throws Exception {
        Node leader = lab.withMembers(2).start(LabPlan.Store.ETCD3, 15);
        lab.configure(Map.of("callbacks", Map.of("on_major_upgrade", lab.directory() + "/hook")));
        lab.configure(Map.of("parameters", Map.of("autovacuum_naptime", 1)));
        for (String kind : List.of("shared", "session")) {
            // The library goes missing after the check.
            lab.script(
                    "hook",
                    "[ $PG_MAJOR = 17 ] || exit 0; cd $PGDATA; rm postgresql.auto.conf; echo %s_preload_libraries = gone >postgresql.auto.conf"
                            .formatted(kind));
            lab.awaitSettled();

            assertThat(lab.upgrade("--bin-dir", UpgradeLab.binDir(17)).fail())
                    .contains("The upgrade was rolled back");

            // A server that has run has made the leader's old files unusable.
            assertThat(lab.verify(15, cluster.nodes()) == leader).isEqualTo(kind.equals("shared"));
        }
        assertThat(lab.upgrade("--rollback").succeed()).doesNotContain("remaining steps");
        lab.verifyClean(15);
    }

    @Test
    void rollsBackWhenPgUpgradeHangs() throws Exception {
        lab.withMembers(1).start(LabPlan.Store.ETCD3, 15);

        assertThat(
                        lab.upgrade(
                                        "--bin-dir",
                                        lab.binDirWith(17, "sleep 1000"),
                                        "--stall-timeout=20")
                                .fail())
                .contains("no progress for 20 s", "The upgrade was rolled back");

        lab.verify(15, cluster.nodes());
    }
}
