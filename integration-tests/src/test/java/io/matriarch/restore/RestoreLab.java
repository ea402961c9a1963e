package io.matriarch.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.engine.codec.Json;
import io.matriarch.lab.LabPlan;
import io.matriarch.upgrade.UpgradeLab;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A cluster with tablespaces and separate WAL directories, and backups that are set up as the
 * manual says.
 */
final class RestoreLab implements AfterEachCallback {
    static final String SAMPLE_TIME = "2026-01-31 10:00:00+01";
    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w+\n(.*?)```");

    enum Tool {
        PGBACKREST("Set up pgBackRest"),
        BARMAN("Set up Barman"),
        COMMAND("Set up another tool");
        final String heading;

        Tool(String heading) {
            this.heading = heading;
        }
    }

    final UpgradeLab members = new UpgradeLab();
    final TestCluster cluster = members.cluster;
    private Tool tool;
    private int major;

    /** Returns the primary, after the first backup. */
    Node start(Tool with, LabPlan.Store store, int version, int count) throws Exception {
        tool = with;
        major = version;
        members.withMembers(count).beforeStart(this::setUpNodes);
        Node leader =
                members.start(
                        store,
                        version,
                        "archive_mode: 'on'",
                        "archive_command: "
                                + (tool == Tool.COMMAND
                                        ? "cp %p ../backup/tmp.%f && mv ../backup/tmp.%f ../backup/wal/%f"
                                        : "/bin/true"));
        if (tool != Tool.COMMAND) {
            members.configure(
                    Json.keyed(
                            (Map<?, ?>)
                                    new org.yaml.snakeyaml.Yaml()
                                            .<Map<?, ?>>load(manual(tool.heading).get(2))
                                            .get("postgresql")));
        }
        leader.execute(
                "create table orders tablespace extra as select generate_series(1, 1000) id");
        backUp(leader);
        return leader;
    }

    private void setUpNodes() throws Exception {
        List<String> blocks = manual(tool.heading);
        members.shell("mkdir -p backup/wal barman/demo/incoming");
        if (tool == Tool.COMMAND) {
            members.script("restore-backup", blocks.get(1));
        }
        for (Node node : cluster.nodes()) {
            node.editConfiguration(
                    "\nrestapi:", "\n" + blocks.get(tool == Tool.COMMAND ? 0 : 1) + "restapi:");
            String port = Integer.toString(cluster.lab().member(node.name()).postgresPort());
            Path home = Files.createDirectory(file(node.name() + "-home"));
            if (tool == Tool.BARMAN) {
                Files.writeString(
                        home.resolve(".barman.conf"),
                        "[barman]\nbarman_user = %s\nbarman_home = %s\nlog_file = %2$s/log\n"
                                        .formatted(
                                                Files.getOwner(file("barman")).getName(),
                                                file("barman"))
                                + blocks.get(0).replace("port=5432", "port=" + port));
            } else if (tool == Tool.PGBACKREST) {
                // The last two options would make a plain restore overwrite the live WAL directory.
                Files.writeString(
                        home.resolve("pgbackrest.conf"),
                        blocks.get(0)
                                        .replace(
                                                "/var/lib/postgresql/demo",
                                                node.dataDirectory().toString())
                                + "pg1-socket-path=%s\npg1-port=%s\nlock-path=%1$s/lock\nlog-level-file=off\ncompress-type=lz4\nlink-all=y\ndelta=y\n"
                                        .formatted(members.directory(), port));
            }
            cluster.lab().house(node.name(), List.of(("env " + environment(node)).split(" ")));
        }
    }

    private String environment(Node node) {
        return "HOME=%1$s PGBACKREST_CONFIG=%1$s/pgbackrest.conf"
                .formatted(file(node.name() + "-home"));
    }

    Path file(String name) {
        return members.directory().resolve(name);
    }

    /** The code blocks of a section, with the paths of this cluster. */
    List<String> manual(String heading) throws Exception {
        String page = Files.readString(Path.of("../docs/backups.md"));
        assertThat(page).contains("\n## " + heading + "\n");
        String section =
                page.substring(page.indexOf("\n## " + heading + "\n") + 1)
                        .split("\n## ")[0]
                        .replace("/usr/lib/postgresql/15/bin", UpgradeLab.binDir(major));
        return BLOCK.matcher(section)
                .results()
                .map(
                        match ->
                                match.group(1)
                                        .replaceAll(
                                                "/var/lib/(?=pgbackrest|barman)|/usr/local/bin/|/(?=backup/)",
                                                members.directory() + "/"))
                .toList();
    }

    /** Runs commands as on this member's node. */
    String on(Node node, String script) throws Exception {
        return members.shell(
                "export %s PATH=%s:$PATH PGHOST=127.0.0.1 PGPORT=%d PGUSER=postgres PGPASSWORD=%s\n%s"
                        .formatted(
                                environment(node),
                                UpgradeLab.binDir(major),
                                cluster.lab().member(node.name()).postgresPort(),
                                cluster.lab().password(),
                                script.replace(
                                        "/var/lib/postgresql/demo",
                                        node.dataDirectory().toString())));
    }

    void backUp(Node leader) throws Exception {
        on(
                leader,
                tool == Tool.COMMAND
                        ? "rm -rf backup/latest; pg_basebackup -U replicator -c fast -N -Ft -X none -D backup/latest"
                        : manual(tool.heading).get(3));
    }

    UpgradeLab.Command restore(String... options) throws Exception {
        return members.ctl(
                Stream.concat(Stream.of("restore", "demo", "--force"), Stream.of(options))
                        .toArray(String[]::new));
    }

    /** The member that has restored data beside its own. */
    Node host() {
        return cluster.nodes().stream()
                .filter(node -> Files.exists(file(node.name() + ".restore/restored")))
                .findFirst()
                .orElseThrow();
    }

    String queryRestored(String sql) throws Exception {
        return on(
                        host(),
                        "PGOPTIONS=--lock_timeout=2s psql -h /var/lib/postgresql/demo.restore/run -p 5432 -Atc \""
                                + sql
                                + "\"")
                .strip();
    }

    static String now(Node node) throws SQLException {
        return node.value("select clock_timestamp()");
    }

    /** Returns the name of the WAL file. */
    String archive(Node leader) throws SQLException {
        leader.value("select pg_logical_emit_message(true, 'matriarch', '')");
        String segment = leader.value("select pg_walfile_name(pg_switch_wal())");
        cluster.await(
                "archiving of " + segment,
                () ->
                        Files.exists(
                                leader.dataDirectory()
                                        .resolve("pg_wal/archive_status/" + segment + ".done")));
        return segment;
    }

    /** Checks all members, the acknowledged commits, and archiving. Returns the primary. */
    Node verify() throws Exception {
        members.awaitSettled();
        Node leader = members.verify(major, cluster.nodes());
        archive(leader);
        assertThat(leader.request("GET", "/config", "").body()).doesNotContain("\"pause\"");
        return leader;
    }

    void verifyClean() throws Exception {
        assertThat(members.shell("find *.restore -mindepth 1")).isEmpty();
        assertThat(members.run(cluster.node("node1"))).isEmpty();
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        try {
            if (cluster.lab() != null) {
                System.out.print(
                        members.shell(
                                "for data in node?.restore/*/postmaster.pid; do [ ! -f $data ] || %s/pg_ctl stop -s -m immediate -D ${data%%/*} || true; done; tail node?.restore/run/postgresql.log 2>/dev/null || true"
                                        .formatted(UpgradeLab.binDir(major))));
            }
        } finally {
            members.afterEach(context);
        }
    }
}
