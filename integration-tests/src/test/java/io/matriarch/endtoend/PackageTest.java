package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.endtoend.BareMachines.Said;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code docs/install.md} word by word, on three machines of Debian 12 without a Java, from
 * the package to a failover, an upgrade and the removal. PostgreSQL runs through the last two. Then
 * the same from the archive.
 */
@Tag("real")
@Tag("long")
class PackageTest {
    private static final String PAGE = "install.md";
    private static final String START = "Set up a three-node cluster";
    private static final String BY_HAND = "Install without apply";
    private static final String FILE = "/etc/matriarch/matriarch.yml";
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Pattern COPY_AND_RUN =
            Pattern.compile("scp -r demo/(\\S+) (\\S+): && ssh \\2 '(.*)'");
    private static final String NETWORK = "192.168.1.1";

    /** What all machines have at their beginning. */
    @TempDir private static Path root;

    @TempDir private Path folder;
    private BareMachines machines;

    @BeforeEach
    void startMachines() throws Exception {
        machines = new BareMachines(folder, root, List.of(NETWORK + 1, NETWORK + 2, NETWORK + 3));
        for (int i = 1; i <= 3; i++) {
            machines.add("node" + i);
        }
    }

    @AfterEach
    void endMachines() throws Exception {
        if (machines != null) {
            machines.close();
        }
    }

    @Test
    void fromThePackageToTheRemoval() throws Exception {
        List<Manual.Block> page = Manual.chapter(PAGE, START);
        onEach(page.get(1));
        start(page, "");
        SecureClusterChecks checks = new SecureClusterChecks(machines, NETWORK);
        checks.refusesClientsWithoutCredentials();
        checks.renewsUnderLoad(
                () -> {
                    good(machines.type("node1", "matriarchctl generate certificates demo"));
                    distribute(Manual.chapter(PAGE, BY_HAND).get(0));
                });
        failover(page);
        upgrade(Manual.chapter(PAGE, "Upgrade").subList(1, 4));
        remove();
    }

    @Test
    void fromTheArchiveToADaemonThatIsKilled() throws Exception {
        List<Manual.Block> page = Manual.chapter(PAGE, START);
        onEach(Manual.chapter(PAGE, "Install from the archive").get(0));
        // The page's short lease would end before systemd has restarted the daemon.
        good(machines.type("node1", "echo 'bootstrap: {dcs: {short_ttl: null}}' >more.yml"));
        start(page, " --settings more.yml");
        failover(page);
        Assumptions.assumeTrue(
                machines.areBooted(),
                "systemd-nspawn boots no machine here: a stand-in ran the unit's ExecStart as its User");

        String leader = leader(list("node1"));
        String server = postmaster(leader);
        good(machines.type(leader, "systemctl kill --kill-whom=main -s KILL matriarch"));
        await().atMost(PATIENCE)
                .untilAsserted(
                        () ->
                                assertThat(
                                                good(
                                                        machines.type(
                                                                leader,
                                                                "systemctl show -p NRestarts -p SubState matriarch")))
                                        .contains("NRestarts=1", "SubState=running"));
        assertThat(leader(awaitWhole(leader))).isEqualTo(leader);
        assertThat(postmaster(leader)).isEqualTo(server);
    }

    private void start(List<Manual.Block> page, String options) throws Exception {
        good(machines.type("node1", page.get(2).text().strip() + options));
        distribute(Manual.chapter(PAGE, BY_HAND).get(0));
        assertThat(good(machines.type("node2", "stat -c %a:%G " + FILE))).contains("640:postgres");
        onEach(Manual.chapter(PAGE, BY_HAND).get(1));
        awaitWhole("node1");
        assertThat(good(machines.type("node1", page.get(4).text()))).contains("Leader");
    }

    private static String good(Said said) {
        assertThat(said.code()).as(said.text()).isZero();
        return said.text();
    }

    @BeforeAll
    static void installPostgres() throws Exception {
        BareMachines.createRoot(root, commands(START, 0));
        try (Stream<Path> data = Files.list(root.resolve("var/lib/postgresql"))) {
            assertThat(data).as("nothing was made that would have to be taken over").isEmpty();
        }
    }

    private static String commands(String chapter, int block) throws Exception {
        return Manual.chapter(PAGE, chapter).get(block).text();
    }

    /** Carries out the page's scp and ssh commands. The machines have no SSH server. */
    private void distribute(Manual.Block block) throws Exception {
        for (String line : block.lines()) {
            Matcher parts = COPY_AND_RUN.matcher(line);
            assertThat(parts.matches()).as(line).isTrue();
            String files =
                    good(
                            machines.type(
                                    "node1", "tar -czC demo " + parts.group(1) + " | base64 -w0"));
            String node = parts.group(2).replace(NETWORK, "node");
            good(
                    machines.type(
                            node, "echo " + files + " | base64 -d | tar -xz; " + parts.group(3)));
        }
    }

    private void onEach(Manual.Block block) throws Exception {
        for (int i = 1; i <= 3; i++) {
            good(machines.type("node" + i, block.text()));
        }
    }

    private String list(String node) throws Exception {
        return machines.type(node, "matriarchctl -c " + FILE + " list").text();
    }

    private String awaitWhole(String node) {
        return await().atMost(PATIENCE)
                .until(
                        () -> list(node),
                        said ->
                                said.contains("Leader")
                                        && said.contains("Sync Standby")
                                        && said.split("streaming", -1).length == 3);
    }

    private static String leader(String list) {
        return list.lines()
                .filter(line -> line.contains("Leader"))
                .map(line -> line.split("\\|")[1].strip())
                .findFirst()
                .orElse("");
    }

    private void failover(List<Manual.Block> page) throws Exception {
        String first = leader(list("node1"));
        String other = first.equals("node1") ? "node2" : "node1";
        good(machines.type(first, page.get(5).text()));
        await().atMost(PATIENCE)
                .until(() -> leader(list(other)), next -> !next.isEmpty() && !next.equals(first));
        good(machines.type(first, page.get(6).text()));
        awaitWhole(other);
    }

    /** The first line of its lock file. */
    private String postmaster(String node) throws Exception {
        String file = "/var/lib/postgresql/demo/postmaster.pid";
        return good(machines.type(node, "pid=$(head -n 1 " + file + "); kill -0 $pid; echo $pid"));
    }

    private void upgrade(List<Manual.Block> page) throws Exception {
        String release =
                """
                dpkg-deb -R matriarch_*.deb next
                sed -i 's/^Version: .*/&.1/' next/DEBIAN/control
                dpkg-deb -Znone -b next next.deb >/dev/null
                dpkg -i next.deb
                """;
        good(machines.type("node1", page.get(0).text()));
        List<String> before = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            before.add(postmaster("node" + i));
            assertThat(good(machines.type("node" + i, release)))
                    .contains("is still running the previous release");
        }
        awaitWhole("node1");
        onEach(page.get(1));
        await().atMost(PATIENCE)
                .until(() -> machines.type("node1", page.get(2).text()).code() == 0);
        awaitWhole("node1");
        for (int i = 1; i <= 3; i++) {
            assertThat(postmaster("node" + i)).isEqualTo(before.get(i - 1));
        }
    }

    private void remove() throws Exception {
        Said refused = machines.type("node1", "apt-get remove -y matriarch");
        assertThat(refused.code()).isNotZero();
        assertThat(refused.text())
                .contains("cannot remove the package while the daemon is running");
        String before = postmaster("node1");
        good(machines.type("node1", "matriarchctl -c " + FILE + " pause --wait"));
        good(machines.type("node1", "systemctl disable --now matriarch"));
        good(machines.type("node1", "apt-get remove -y matriarch"));
        assertThat(postmaster("node1")).isEqualTo(before);
        assertThat(machines.type("node1", "test -e /usr/bin/matriarch").code()).isNotZero();
    }
}
