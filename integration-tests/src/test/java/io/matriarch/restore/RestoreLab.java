package io.matriarch.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import io.matriarch.upgrade.UpgradeLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A cluster with tablespaces, separate WAL directories and backups. */
final class RestoreLab implements AfterEachCallback {
    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w+\n(.*?)```");

    final UpgradeLab members = new UpgradeLab();
    final TestCluster cluster = members.cluster;
    private LabBackupTool tool;
    private String path;
    private int major;
    private String hostLocale = "";

    /**
     * Returns the primary, after the first backup.
     *
     * @param settings see {@link UpgradeLab#start}
     */
    Node start(LabBackupTool with, int version, int count, String... settings) throws Exception {
        tool = with;
        path = LabBackupTool.path();
        major = version;
        members.withMembers(count).beforeStart(this::setUpNodes);
        boolean ready = tool == LabBackupTool.COMMAND;
        Stream<String> archiving =
                Stream.of(
                        "archive_mode: 'on'",
                        "archive_command: " + (ready ? tool.archiveCommand : "/bin/true"));
        Node leader =
                members.start(
                        LabPlan.Store.ETCD3,
                        version,
                        Stream.concat(archiving, Stream.of(settings)).toArray(String[]::new));
        if (!ready) {
            members.configure(
                    Map.of(
                            "parameters",
                            Map.of("archive_command", tool.archiveCommand),
                            "recovery_conf",
                            Map.of("restore_command", tool.restoreCommand)));
        }
        leader.execute(
                "create table orders tablespace extra as select generate_series(1, 1000) id");
        backUp(leader);
        return leader;
    }

    /**
     * Gives all hosts and databases this locale, such as {@code ru_RU.CP1251}. Call before the
     * start.
     */
    void useHostLocale(String locale) {
        hostLocale = locale;
    }

    LabBackupTool tool() {
        return tool;
    }

    /** Selects the version of the client programs and of the checks. */
    void useVersion(int version) throws Exception {
        major = version;
        members.shell("ln -sfn " + UpgradeLab.binDir(version) + " pgbin");
    }

    private void setUpNodes() throws Exception {
        useVersion(major);
        members.shell("mkdir -p backup/wal barman/demo/incoming locales");
        if (!hostLocale.isEmpty()) {
            members.shell(
                    "localedef -i %s locales/%s"
                            .formatted(hostLocale.replace(".", " -f "), hostLocale));
            cluster.node("node1").editConfiguration("encoding: UTF8", "locale: " + hostLocale);
        }
        List<String> recipe = recipeForAnotherTool();
        members.script("restore-backup", recipe.get(1));
        if (tool == LabBackupTool.COMMAND) {
            members.shell("touch node1.bootstrap");
        }
        String section =
                tool == LabBackupTool.COMMAND
                        ? recipe.get(0)
                        : "restore: {tool: " + tool.name().toLowerCase(Locale.ROOT) + "}\n";
        cluster.node("node1").editConfiguration("replication replicator", "replication all");
        for (Node node : cluster.nodes()) {
            node.editConfiguration("\nrestapi:", "\n" + section + "restapi:");
            LabBackupTool.configure(
                    Files.createDirectory(file(node.name() + "-home")),
                    node.dataDirectory(),
                    cluster.lab().member(node.name()).postgresPort());
            cluster.lab().house(node.name(), List.of(("env " + environment(node)).split(" ")));
        }
    }

    private String environment(Node node) {
        return "HOME=%1$s PGBACKREST_CONFIG=%1$s/pgbackrest.conf PG_CLUSTER_CONF_ROOT=%1$s LOCPATH=%2$s PATH=%3$s"
                        .formatted(file(node.name() + "-home"), file("locales"), path)
                + (hostLocale.isEmpty() ? "" : " LC_ALL= LANG=" + hostLocale);
    }

    Path file(String name) {
        return members.directory().resolve(name);
    }

    /** The code blocks of that section of the manual, with the paths of this cluster. */
    private List<String> recipeForAnotherTool() throws IOException {
        String page = Files.readString(Path.of("../docs/backup-tools.md"));
        return BLOCK.matcher(page.substring(page.indexOf("## Set up another tool")))
                .results()
                .map(
                        block ->
                                block.group(1)
                                        .replaceAll(
                                                "/usr/local/bin/|/(?=backup/)",
                                                members.directory() + "/"))
                .toList();
    }

    /** Runs commands as on this member's node. */
    String on(Node node, String script) throws Exception {
        return members.shell(
                "export %s; export PATH=%s:$PATH PGHOST=127.0.0.1 PGPORT=%d PGUSER=postgres PGPASSWORD=%s\n%s"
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
        on(leader, tool.backup);
    }

    /** Only the members' configuration files and the backup repository are left. */
    void loseAllNodes() throws Exception {
        Node leader = cluster.awaitPrimary(cluster.nodes());
        for (Node node : cluster.nodes()) {
            node.kill();
        }
        members.shell(
                "rm -rf node? node?-wal node?-space node?.members node?.restore node?.bin_dir; answer='demo\\nYes I am aware\\n%s' matriarchctl remove demo"
                        .formatted(leader.name()));
    }

    void startEmptyMembers() throws Exception {
        for (Node node : cluster.nodes()) {
            members.restart(node);
        }
    }

    void killRestoredServer() throws Exception {
        on(host(), "pg_ctl stop -m immediate -D /var/lib/postgresql/demo.restore/restored");
    }

    /** From the restored server. */
    void copyTable(String table, Node leader) throws Exception {
        on(
                host(),
                "pg_dump -h /var/lib/postgresql/demo.restore/run -p 5432 -f table.sql -t " + table);
        on(leader, "psql -1 -v ON_ERROR_STOP=1 -f table.sql");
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
                                "for data in node?.restore/*/postmaster.pid publisher/postmaster.pid; do [ ! -f $data ] || %s/pg_ctl stop -s -m immediate -D ${data%%/*} || true; done; tail node?.restore/run/postgresql.log 2>/dev/null || true"
                                        .formatted(UpgradeLab.binDir(major))));
            }
        } finally {
            members.afterEach(context);
        }
    }
}
