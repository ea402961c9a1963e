package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberWriter;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@code matriarch demo} with its output in a file, uses the cluster, and stops the demo. */
@Tag("real")
class DemoTest {
    /** Longer than the demo's own start timeout, whose message is more useful. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** {@code Lab.prepare} does not check that etcd is installed. */
    private static final Set<LabPlan.Store> NEED_ETCD =
            EnumSet.of(LabPlan.Store.ETCD3, LabPlan.Store.KUBERNETES);

    private static final Pattern MEMBER_PORT = Pattern.compile("node\\d +127.0.0.1:(\\d+) ");
    private static final String REPLICATES_SYNCHRONOUSLY_OVER_TLS =
            "select not pg_is_in_recovery() and bool_and(ssl) and bool_or(sync_state = 'sync')"
                    + " from pg_stat_replication join pg_stat_ssl using (pid)";

    @TempDir private Path logs;

    /** Only on Consul is the demo's lease long enough for a busy machine. */
    @Test
    void theDemoRunsOnConsul() throws Exception {
        runsOn(LabPlan.Store.CONSUL);
    }

    @Test
    @Tag("long")
    void theDemoNeedsNoStoreBesideItsMembers() throws Exception {
        runsAndLeavesNothing();
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"RAFT", "CONSUL"})
    @Tag("long")
    void theDemoRunsOnEachOtherStore(LabPlan.Store store) throws Exception {
        runsOn(store);
    }

    /** The suite {@code packages} runs the drill on embedded Raft. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "RAFT")
    @Tag("long")
    void theDrillReplacesAnIsolatedPrimary(LabPlan.Store store) throws Exception {
        assumeServersOf(store);
        Path log = logs.resolve("drill.log");
        Process drill = startDemo(log, "--drill", "--dcs", optionValue(store));
        try {
            polling().until(() -> !drill.isAlive());
        } finally {
            stop(drill);
        }
        assertThat(Files.readString(log))
                .contains("primary's network cut", "lost: 0\n", "no split-brain");
        assertThat(drill.exitValue()).isZero();
    }

    private void runsOn(LabPlan.Store store) throws Exception {
        assumeServersOf(store);
        runsAndLeavesNothing("--dcs", optionValue(store));
    }

    private static String optionValue(LabPlan.Store store) {
        return store.name().toLowerCase(Locale.ROOT);
    }

    private static Process startDemo(Path log, String... options) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(Course.home().resolve("bin/matriarch").toString(), "demo");
        builder.command().addAll(List.of(options));
        return builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    private static void stop(Process demo) {
        demo.destroy();
        polling().until(() -> !demo.isAlive());
    }

    /** Skips the test if PostgreSQL or the DCS server is not installed. */
    private static void assumeServersOf(LabPlan.Store store) throws IOException {
        Course.assumePostgres();
        try (Lab lab = Lab.prepare(LabPlan.three().on(store), Course.home())) {
            if (NEED_ETCD.contains(store)) {
                lab.binaries().etcdCommand(lab.directory(), "", "");
            }
        } catch (LabException e) {
            throw SetupFailure.of(e, store);
        }
    }

    private void runsAndLeavesNothing(String... options) throws Exception {
        Course.assumePostgres();
        Path log = logs.resolve("demo.log");
        Process demo = startDemo(log, options);
        Path directory;
        try {
            polling()
                    .until(() -> !demo.isAlive() || Files.readString(log).contains("Press Ctrl-C"));
            String output = Files.readString(log);
            directory = Path.of(find("Starting three members on .* in (\\S+) ", output));
            assertInstructionsWork(output);
            assertThat(directory).isDirectory();
        } finally {
            stop(demo);
        }
        assertThat(Files.readString(log))
                .containsOnlyOnce("Member  Host")
                .contains("Sync Standby")
                .doesNotContain("\u001b", "\r", "matriarch demo:")
                .endsWith("Stopped; deleted " + directory + "\n");
        assertThat(directory).doesNotExist();
        assertThat(ProcessHandle.allProcesses().map(p -> p.info().commandLine().orElse("")))
                .noneMatch(commandLine -> commandLine.contains(directory.toString()));
    }

    private static void assertInstructionsWork(String output) {
        URI statusPage = URI.create(find("Status page: (http://\\S+)", output));
        polling()
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(read(statusPage)).startsWith("<!doctype html>"));

        assertThat(find("psql \"host=127.0.0.1 port=(\\d+) user=postgres ", output))
                .isEqualTo(find("127.0.0.1:(\\d+) +Leader ", output));
        String password = find(" password=(\\S+) ", output);
        // On a slow machine, the leader may have changed since the demo printed its port.
        List<Integer> ports =
                MEMBER_PORT
                        .matcher(output)
                        .results()
                        .map(m -> Integer.valueOf(m.group(1)))
                        .toList();
        polling()
                .ignoreExceptionsInstanceOf(SQLException.class)
                .until(() -> oneReplicatesSynchronouslyOverTls(ports, password));
    }

    private static ConditionFactory polling() {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200));
    }

    /** Returns the first group of the first match. */
    private static String find(String regex, String output) {
        Matcher matcher = Pattern.compile(regex).matcher(output);
        assertThat(matcher.find()).as("%s in the output:%n%s", regex, output).isTrue();
        return matcher.group(1);
    }

    private static String read(URI page) throws IOException {
        try (InputStream body = page.toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static boolean oneReplicatesSynchronouslyOverTls(List<Integer> ports, String password)
            throws SQLException {
        for (int port : ports) {
            try (Connection connection = MemberWriter.connectPatiently(port, password);
                    ResultSet result =
                            connection
                                    .createStatement()
                                    .executeQuery(REPLICATES_SYNCHRONOUSLY_OVER_TLS)) {
                if (result.next() && result.getBoolean(1)) {
                    return true;
                }
            }
        }
        return false;
    }
}
