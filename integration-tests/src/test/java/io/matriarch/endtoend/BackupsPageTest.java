package io.matriarch.endtoend;

import static io.matriarch.endtoend.SshHosts.installation;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the backups pages as they are printed, on the cluster of the installation
 * page. The backup server is also the admin host. Only the sample time and the addresses of the
 * leader and the restoring member are replaced.
 */
class BackupsPageTest {
    private static final String PAGE = "backups.md";
    private static final String REBUILD = "Rebuild after losing every node";
    private static final String ADMIN = "192.168.1.20";
    private static final List<String> NODES =
            List.of("192.168.1.11", "192.168.1.12", "192.168.1.13");
    private static final String CTL = "matriarchctl -c demo/matriarchctl.yml ";
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir private static Path root;
    @TempDir private Path directory;
    private BareMachines machines;

    private static List<String> blocks(String page, String title) throws IOException {
        return Manual.chapter(page, title).stream().map(Manual.Block::text).toList();
    }

    private static List<String> withoutApply() throws IOException {
        return blocks("install.md", "Install without apply");
    }

    private static List<String> pgBackRest() throws IOException {
        return blocks(PAGE, "Set up pgBackRest");
    }

    private static List<String> barman() throws IOException {
        return blocks("backup-tools.md", "Set up Barman");
    }

    @BeforeAll
    static void installPackages() throws Exception {
        SshHosts.createRoot(root, pgBackRest().get(0) + barman().get(0));
    }

    @BeforeEach
    void installCluster() throws Exception {
        machines = new BareMachines(directory, root, List.of());
        machines.addWithAddress(ADMIN, ADMIN);
        run(ADMIN, installation().get(2));
        addNodes();
        run(ADMIN, installation().get(3));
        sql(
                "create table orders (id int primary key); insert into orders select generate_series(1, 1000)");
    }

    @AfterEach
    void endMachines() throws Exception {
        if (machines != null) {
            for (String node : NODES) {
                System.out.println(machines.type(node, "journalctl -n 60 -u matriarch").text());
            }
            machines.close();
        }
    }

    @Test
    @Tag("long")
    void withPgBackRest() throws Exception {
        assertThat(run(ADMIN, pgBackRest().get(1))).contains("The restore test has passed");
        restoreAfter(blocks(PAGE, "Take and list backups").get(0));
        // After a backup that follows the last commit, the rebuild would replay no commit.
        run(ADMIN, "systemctl stop matriarch-demo-backup.timer");
        rebuild(() -> blocks(PAGE, REBUILD));
        assertThat(
                        run(
                                ADMIN,
                                "matriarchctl generate member demo node4=192.168.1.14; cat demo/node[14]/matriarch.yml"))
                .containsPattern(
                        "(?s)name: node1.*192.168.1.14:2222.*pgbackrest.*name: node4.*pgbackrest");
    }

    @Test
    @Tag("long")
    void withBarmanOverSsh() throws Exception {
        String firstLeader = leader();
        List<String> setup = barman();
        for (String step : setup.subList(1, setup.size())) {
            run(ADMIN, step.replace("leader=192.168.1.11", "leader=" + firstLeader));
        }
        restoreAfter(
                "{ read -r _ _ _ _ _ user job; runuser -l $user -c \"$job\"; } </etc/cron.d/barman-demo");
        rebuild(
                () -> {
                    run(ADMIN, setup.get(1) + withoutApply().get(0));
                    startNodes();
                    awaitOutput("list", "(?s)node1.*node2.*node3");
                    awaitOutput("explain", "restore demo --to-end --promote");
                    return blocks(PAGE, REBUILD).stream()
                            .map(it -> it.replace("matriarchctl apply demo\n", ""))
                            .toList();
                });
    }

    /** Takes a backup of a new leader with this command, and restores it in two ways. */
    private void restoreAfter(String backup) throws Exception {
        run(ADMIN, CTL + "switchover demo --force");
        awaitStandbys();
        sql("insert into orders values (1001)");
        run(ADMIN, backup);
        run(ADMIN, blocks("security.md", "Renew certificates").get(0));

        String time = sql("select now()");
        getTableBack(time);
        rewind(time);
    }

    private static String at(String time, String commands) {
        return commands.replace("2026-01-31 10:00:00+01", time);
    }

    private void getTableBack(String time) throws Exception {
        sql("drop table orders");
        List<String> commands = blocks(PAGE, "Get a table back");
        String output = run(ADMIN, at(time, commands.get(0)));
        assertThat(output).doesNotContain("Warning", "Passed over", "is not used");
        String addresses =
                "restoring=%s leader=%s database=postgres"
                        .formatted(restoringNode(output), leader());
        run(ADMIN, commands.get(1).replaceFirst("restoring=.*", addresses));
        sql("delete from orders where id % 2 = 0");
        run(ADMIN, commands.get(2).replaceFirst("restoring=.*", addresses) + commands.get(3));
        assertThat(sql("select count(*) from orders")).isEqualTo("1001");
    }

    private void rewind(String time) throws Exception {
        sql("delete from orders where id > 500");
        List<String> commands = blocks(PAGE, "Rewind the whole cluster");
        assertThat(run(ADMIN, at(time, commands.get(0))))
                .doesNotContain("new base backup", "updates these roles");
        assertThat(sql("select count(*) from orders")).isEqualTo("1001");
        run(ADMIN, commands.get(1) + commands.get(2));
        assertThat(sql("select count(*) from orders")).isEqualTo("500");
    }

    /**
     * @param commands prepares the new servers, and returns what to type then
     */
    private void rebuild(Callable<List<String>> commands) throws Exception {
        sql("insert into orders values (501)");
        String segment = sql("select pg_walfile_name(pg_current_wal_lsn())");
        String done = "test -e /var/lib/postgresql/demo/pg_wal/archive_status/" + segment + ".done";
        String leader = leader();
        await("archive_timeout")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> machines.type(leader, done).code() == 0);
        String configuration = run(ADMIN, CTL + "show-config");
        for (String node : NODES) {
            // The network namespace outlives the processes while it has open connections.
            Release.succeeded(machines.inNetworkOf(node, "ip link delete eth0"));
            machines.lose(node);
        }

        addNodes();
        StringBuilder output = new StringBuilder();
        for (String command : String.join("", commands.call()).lines().toList()) {
            output.append(run(ADMIN, command));
        }
        assertThat(output).contains("after a commit at").doesNotContain("is missing from");
        assertThat(sql("select count(*) from orders")).isEqualTo("501");
        assertThat(run(ADMIN, CTL + "show-config")).isEqualTo(configuration);
        run(ADMIN, blocks(PAGE, "Test your backups").get(0));
    }

    private void addNodes() throws Exception {
        for (String node : NODES) {
            machines.addWithAddress(node, node);
        }
    }

    private void startNodes() throws Exception {
        for (String node : NODES) {
            run(node, withoutApply().get(1));
        }
    }

    /** Answers each question with yes. */
    private String run(String host, String commands) throws Exception {
        String output =
                Release.succeeded(machines.type(host, "exec < <(yes 2>/dev/null)\n" + commands));
        System.out.println(LocalTime.now() + " " + commands + "\n" + output);
        return output;
    }

    private void awaitOutput(String command, String pattern) {
        await(command)
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(3))
                .until(
                        () -> machines.type(ADMIN, CTL + command).text(),
                        Pattern.compile(pattern).asPredicate());
    }

    private void awaitStandbys() {
        awaitOutput("list", "(?s)^(?=.*Leader)(?=.*Sync Standby)(.*streaming){2}");
    }

    private String leader() throws Exception {
        for (String node : NODES) {
            if (sql(node, "select pg_is_in_recovery()").equals("f")) {
                return node;
            }
        }
        throw new AssertionError("there is no primary");
    }

    private static String restoringNode(String output) {
        Matcher number = Pattern.compile("run on node(\\d)").matcher(output);
        assertThat(number.find()).as(output).isTrue();
        return "192.168.1.1" + number.group(1);
    }

    private String sql(String query) throws Exception {
        return sql(leader(), query);
    }

    private String sql(String node, String query) throws Exception {
        String command = "cd /; runuser -u postgres -- psql -qAtc '" + query + "'";
        return Release.succeeded(machines.type(node, command)).strip();
    }
}
