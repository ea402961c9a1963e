package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.lab.Account;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A daemon that must not or cannot start touches neither the server nor any file. */
@Tag("real")
class StartGuardsTest {
    private Workbench bench;

    @BeforeEach
    void open() throws Exception {
        bench = Workbench.open();
    }

    @AfterEach
    void close() throws Exception {
        if (bench != null) {
            bench.close();
        }
    }

    @Test
    @DisplayName("a second daemon for one data directory says who has it, and ends")
    void secondDaemon() throws Exception {
        bench.initdb();
        Daemon first = bench.run(bench.yaml());
        first.awaitLine("starting Matriarch"); // there is no store, so nothing more is done
        DirectoryImage before = DirectoryImage.of(bench.dataDirectory());
        Path otherName = bench.scratch().file("other-name");
        Files.createSymbolicLink(otherName, bench.dataDirectory());
        String other =
                bench.yaml()
                        .replace("name: node1", "name: node2")
                        .replace("data_dir: " + bench.dataDirectory(), "data_dir: " + otherName)
                        .replace(
                                "127.0.0.1:" + bench.member().restPort(),
                                "127.0.0.1:" + LoopbackPorts.free(1).get(0));
        Daemon second = bench.run(bench.scratch().write("node2.yml", other, "rw-------"));
        assertThat(second.exitCode()).isEqualTo(1);
        second.assertSaid("process " + first.process().pid(), "member node1", otherName.toString());
        assertThat(DirectoryImage.of(bench.dataDirectory())).isEqualTo(before);
        first.process().destroyForcibly().waitFor();
        Daemon next = bench.run(bench.scratch().file("node2.yml"));
        next.awaitLine("starting Matriarch"); // the lock has ended with its process
        assertThat(next.exitCodeOnTerm()).isZero();
    }

    @Test
    @DisplayName("a daemon that cannot start does not stop a server that ran under no lease")
    @Tag("long")
    void failedStart() throws Exception {
        bench.initdb();
        Path data = bench.dataDirectory();
        leaseThatHasEnded(data.resolve("matriarch.lease"));
        bench.startServer();
        List<String> server = Files.readAllLines(data.resolve("postmaster.pid"));
        Daemon unreadable =
                bench.run(bench.scratch().write("torn.yml", "scope: [demo", "rw-------"));
        assertThat(unreadable.exitCode()).isEqualTo(1);
        int port = bench.member().restPort();
        try (ServerSocket busy = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(busy.isBound()).isTrue();
            Daemon daemon = bench.run(bench.yaml());
            assertThat(daemon.exitCode()).isEqualTo(1);
            daemon.assertSaid("127.0.0.1:" + port);
        }
        assertThat(data.resolve("postmaster.pid")).exists();
        assertThat(Files.readAllLines(data.resolve("postmaster.pid"))).isEqualTo(server);
    }

    @Test
    @DisplayName("a data directory of another user is named, left alone, and led when it is back")
    @Tag("long")
    void foreignOwner() throws Exception {
        assumeTrue(
                "root".equals(System.getProperty("user.name")), "only root can give it to another");
        bench.startEtcd();
        bench.initdb();
        Path data = bench.dataDirectory();
        UserPrincipal owner = Files.getOwner(data);
        Files.setOwner(data, Files.getOwner(Path.of("/")));
        Daemon daemon = bench.run(bench.yaml());
        daemon.awaitLine("is owned by root");
        assertThat(daemon.lines("is owned by root").get(0))
                .contains("run: chown -R " + owner.getName() + " " + data);
        Files.setOwner(data, owner);
        daemon.awaitLine("the leader with the lock");
        assertThat(daemon.exitCodeOnTerm()).isZero();
    }

    /** As the daemon of a leader leaves it that was killed some seconds ago. */
    private void leaseThatHasEnded(Path file) throws Exception {
        String boot = Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).trim();
        double uptime = Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ")[0]);
        String text = "node1\n" + boot + "\n" + Math.round((uptime - 5) * 1e9) + "\n";
        Files.writeString(file, text);
        Account.choose().own(file);
    }
}
