package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.lab.Account;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A daemon fails to start beside a server whose daemon and guardian were killed. */
@Tag("real")
@Tag("long")
class FailedStartFencingTest {
    private static final String WARNING = "the guardian stops it";

    enum Mistake {
        YAML_SYNTAX(yaml -> yaml + "\ntags: [\n"),
        INVALID_SETTING(yaml -> yaml + "\nwatchdog: {safety_margin: soon}\n"),
        NO_DCS_SECTION(yaml -> yaml.replace("etcd3:", "unknown_dcs:")),
        DCS_TLS_FILE(
                yaml -> yaml.replace("etcd3:", "etcd3:\n  protocol: https\n  cacert: /missing")),
        REST_TLS_FILE(yaml -> yaml.replace("restapi:", "restapi:\n  certfile: /missing"));

        private final UnaryOperator<String> edit;

        Mistake(UnaryOperator<String> edit) {
            this.edit = edit;
        }
    }

    private Workbench bench;
    private Path pidFile;

    @BeforeEach
    void open() throws Exception {
        bench = Workbench.open();
        bench.initdb();
        pidFile = bench.dataDirectory().resolve("postmaster.pid");
    }

    @AfterEach
    void close() throws Exception {
        if (bench != null) {
            bench.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void thePrimaryIsStopped(Mistake mistake) throws Exception {
        bench.startServer();
        saveDeadline(Duration.ZERO);
        Path executable = Path.of("/proc", Files.readAllLines(pidFile).get(0), "exe");

        Daemon daemon = bench.run(mistake.edit.apply(bench.yaml()));

        assertThat(daemon.exitCode()).isEqualTo(1);
        // A killed postmaster leaves its PID file behind.
        await().atMost(Duration.ofSeconds(8)).until(() -> Files.notExists(executable));
    }

    @Test
    void aStandbyIsLeftAlone() throws Exception {
        write("standby.signal", "");
        bench.startServer();
        saveDeadline(Duration.ZERO);
        assertLeftAlone();
    }

    @Test
    void aPrimaryInMaintenanceModeIsLeftAlone() throws Exception {
        bench.startServer();
        saveDeadline(Duration.ZERO);
        write("patroni.dynamic.json", "{\"pause\": true}");
        assertLeftAlone();
    }

    /** For example by Patroni, which may hold the lease now. */
    @Test
    void aPrimaryThatWasStartedAfterTheDeadlineIsLeftAlone() throws Exception {
        saveDeadline(Duration.ofSeconds(-1));
        bench.startServer();
        assertLeftAlone();
    }

    @Test
    void thePrimaryOfARunningDaemonIsLeftAlone() throws Exception {
        bench.startServer();
        bench.run(bench.yaml()).awaitLine("starting Matriarch");
        saveDeadline(Duration.ZERO);
        Path second =
                bench.scratch()
                        .write(
                                "second.yml",
                                Mistake.YAML_SYNTAX.edit.apply(bench.yaml()),
                                "rw-------");

        Daemon daemon = bench.run(second);

        assertThat(daemon.exitCode()).isEqualTo(1);
        assertThat(daemon.text()).doesNotContain(WARNING);
    }

    private void assertLeftAlone() throws Exception {
        Daemon daemon = bench.run(Mistake.REST_TLS_FILE.edit.apply(bench.yaml()));
        assertThat(daemon.exitCode()).isEqualTo(1);
        assertThat(daemon.text()).doesNotContain(WARNING);
        await().during(Duration.ofSeconds(2)).until(() -> Files.exists(pidFile));
    }

    private void saveDeadline(Duration fromNow) throws Exception {
        String boot = Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).trim();
        double uptime = Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ")[0]);
        long deadline = Math.round(uptime * 1e9) + fromNow.toNanos();
        write("matriarch.lease", "node1\n" + boot + "\n" + deadline + "\n");
    }

    private void write(String name, String text) throws Exception {
        Account.choose().own(Files.writeString(bench.dataDirectory().resolve(name), text));
    }
}
