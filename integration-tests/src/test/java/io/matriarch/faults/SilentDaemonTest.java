package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberWriter;
import io.matriarch.lab.Signals;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The store falls silent while the leader's daemon cannot say or write anything: a log that nobody
 * takes must not cost the time in which its server has to be stopped.
 */
@Tag("real")
class SilentDaemonTest {
    private static final String NAME = "node1";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** So long without a row is the end of all rows: they come every few milliseconds. */
    private static final Duration QUIET = Duration.ofSeconds(2);

    @Test
    @DisplayName("nobody reads the log: writes end before the lease does")
    @Tag("long")
    void fullPipe() throws Exception {
        try (Lab lab = Product.lab(plan((name, yaml) -> yaml))) {
            lab.startStoreOnly();
            Path pipe = lab.directory().resolve("log.pipe");
            assertThat(run("mkfifo", "-m", "666", pipe.toString())).isZero();
            // Open at both ends as long as the test runs, so that nobody is told of a broken pipe.
            try (RandomAccessFile ends = new RandomAccessFile(pipe.toFile(), "rw")) {
                Process reader =
                        new ProcessBuilder("cat")
                                .redirectInput(pipe.toFile())
                                .redirectOutput(lab.directory().resolve("read.log").toFile())
                                .start();
                lab.startDaemon(
                        lab.member(NAME),
                        List.of("/bin/sh", "-c", "exec \"$@\" >" + pipe + " 2>&1", "sh"));
                try (Rows rows = new Rows(lab)) {
                    reader.destroyForcibly().waitFor();
                    run("dd", "if=/dev/zero", "of=" + pipe, "bs=4096", "oflag=nonblock");
                    rowsEndBeforeTheLease(lab, rows);
                }
                Process daemon = lab.daemon(NAME);
                daemon.destroy();
                assertThat(daemon.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                        .as("it ends without its last words")
                        .isTrue();
                assertThat(ends.getFD().valid()).isTrue();
            }
        }
    }

    @Test
    @Tag("long")
    @DisplayName("the log's disk is full and the data hang: writes end before the lease does")
    void disks() throws Exception {
        try (SmallDisk logs = SmallDisk.mount(2);
                FrozenDisk data = FrozenDisk.mount(300)) {
            Path log = logs.folder("log");
            LabPlan plan =
                    plan(
                            (name, yaml) ->
                                    yaml.replace(
                                                    "- data-checksums",
                                                    "- data-checksums\n    - waldir: "
                                                            + walOf(yaml))
                                            + "log:\n  level: DEBUG\n  dir: "
                                            + log
                                            + "\n");
            try (Lab lab = Product.lab(plan)) {
                lab.startStoreOnly();
                Files.createSymbolicLink(lab.directory().resolve(NAME), data.folder("data"));
                lab.startDaemon(lab.member(NAME));
                try (Rows rows = new Rows(lab)) {
                    logs.fill();
                    data.freeze();
                    rowsEndBeforeTheLease(lab, rows);
                } finally {
                    data.thaw();
                }
                logs.free();
                Awaitility.await("the number of lost lines")
                        .atMost(PATIENCE)
                        .until(
                                () ->
                                        Files.readString(log.resolve("patroni.log"))
                                                .contains("lost here, because"));
            }
        }
    }

    /** Beside the data directory, whose disk stands still later. */
    private static String walOf(String yaml) {
        return yaml.lines()
                        .filter(line -> line.startsWith("  data_dir: "))
                        .findFirst()
                        .orElseThrow()
                        .substring("  data_dir: ".length())
                + ".wal";
    }

    private static LabPlan plan(BiFunction<String, String, String> customize) {
        return LabPlan.three().withMembers(1).timed(8, 5, 5).customized(customize);
    }

    private static void rowsEndBeforeTheLease(Lab lab, Rows rows) throws Exception {
        long store = lab.storeServers().get(0).pid();
        Duration lease = Duration.ofSeconds(lab.plan().ttl());
        Signals.freeze(store);
        long silent = System.nanoTime();
        try {
            Awaitility.await("the end of all rows")
                    .atMost(lease.plus(PATIENCE))
                    .until(
                            () ->
                                    rows.sinceLast().compareTo(QUIET) > 0
                                            || System.nanoTime() - silent
                                                    > lease.plus(QUIET).toNanos());
            Duration last = Duration.ofNanos(rows.last() - silent);
            System.out.printf(
                    "last row %.1f s after the last word of the store; then: %s%n",
                    last.toMillis() / 1e3, rows.refusal());
            assertThat(last).isLessThan(lease);
            assertThat(rows.sinceLast()).as("and no row later").isGreaterThan(QUIET);
        } finally {
            Signals.thaw(store);
        }
    }

    private static int run(String... command) throws Exception {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    /** Changes one row without end, as fast as it is acknowledged. */
    private static final class Rows implements AutoCloseable {
        private static final int PACE = 5;

        private final Thread thread = new Thread(this::write, "rows");
        private final LabMember member;
        private final String password;
        private volatile long last;
        private volatile boolean over;
        private volatile SQLException refused;

        /** Waits until the member leads. */
        Rows(Lab lab) throws Exception {
            member = lab.member(NAME);
            password = lab.password();
            lab.await("a leader", PATIENCE, picture -> picture.leader().isPresent());
            try (Connection connection =
                            MemberWriter.connectPatiently(member.postgresPort(), password);
                    Statement statement = connection.createStatement()) {
                statement.execute("create table counter as select 1 as n");
                statement.execute("checkpoint");
            }
            thread.setDaemon(true);
            thread.start();
            Awaitility.await("rows").atMost(PATIENCE).until(() -> last != 0);
        }

        private void write() {
            try {
                while (!over) {
                    change();
                    TimeUnit.MILLISECONDS.sleep(PACE);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // the test is over
            }
        }

        private void change() throws InterruptedException {
            try (Connection connection = MemberWriter.connect(member.postgresPort(), password);
                    Statement statement = connection.createStatement()) {
                while (!over) {
                    statement.executeUpdate("update counter set n = n + 1");
                    last = System.nanoTime();
                    TimeUnit.MILLISECONDS.sleep(PACE);
                }
            } catch (SQLException e) {
                // It was stopped, or is a standby: that is what is awaited.
                refused = e;
            }
        }

        /** The last one, for a message. */
        String refusal() {
            return String.valueOf(refused);
        }

        long last() {
            return last;
        }

        Duration sinceLast() {
            return Duration.ofNanos(System.nanoTime() - last);
        }

        @Override
        public void close() {
            over = true;
            thread.interrupt();
        }
    }
}
