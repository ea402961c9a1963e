package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberWriter;
import io.matriarch.lab.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A daemon that starts beside a running primary answers for it from then on. */
@Tag("real")
class InheritedPrimaryTest {
    private static final LabPlan PLAN = LabPlan.three().withProxies(true);

    /** So long a retry_timeout that waiting for the store is told from not waiting for it. */
    private static final LabPlan SLOW = PLAN.timed(30, 5, 12);

    @Test
    @DisplayName("a restarted daemon that is cut off stops the primary that it finds")
    @Tag("long")
    void restartedWithoutStore() throws Exception {
        try (Lab lab = Product.lab(PLAN)) {
            lab.start();
            String leader = lab.awaitWhole(Duration.ofMinutes(3)).leader().orElseThrow();
            LabMember member = lab.member(leader);
            Signals.kill(lab.daemon(leader).pid());
            member.cutOff();
            lab.startDaemon(member);
            Awaitility.await("the end of the primary")
                    .atMost(Duration.ofSeconds(2L * PLAN.ttl()))
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> !takesWrites(member, lab.password()));
            member.reconnect();
            lab.awaitWhole(Duration.ofMinutes(2));
        }
    }

    /** Daemons of the simulator return late as well; here a lease of 30 s has to run out. */
    @Test
    @Tag("long")
    @DisplayName("a daemon that returns after its lease does not wait for the store")
    void restartedAfterTheLease() throws Exception {
        try (Lab lab = Product.lab(SLOW)) {
            lab.start();
            String leader = lab.awaitWhole(Duration.ofMinutes(3)).leader().orElseThrow();
            LabMember member = lab.member(leader);
            Signals.kill(lab.daemon(leader).pid());
            member.cutOff();
            Awaitility.await("another leader")
                    .atMost(Duration.ofSeconds(3L * SLOW.ttl()))
                    .until(() -> lab.picture().leader().filter(l -> !l.equals(leader)).isPresent());
            Path log = lab.directory().resolve(leader + ".log");
            long before = starts(log);
            lab.startDaemon(member);
            // A busy machine takes seconds to start a process.
            Awaitility.await("the first words of the daemon")
                    .atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> starts(log) > before);
            Awaitility.await("the end of the former primary")
                    .atMost(Duration.ofSeconds(SLOW.retryTimeout()))
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> !takesWrites(member, lab.password()));
            member.reconnect();
            lab.awaitWhole(Duration.ofMinutes(2));
        }
    }

    @Test
    @Tag("long")
    @DisplayName("a restarted daemon ends the promotion that it finds, which nobody would guard")
    void restartedInAPromotion() throws Exception {
        String hang = "test ! -e ../gate || { touch ../hangs; sleep 1000; }";
        String section = "  recovery_conf: {recovery_end_command: '" + hang + "'}\n  pgpass:";
        LabPlan plan = PLAN.customized((name, yaml) -> yaml.replace("  pgpass:", section));
        try (Lab lab = Product.lab(plan)) {
            lab.start();
            String leader = lab.awaitWhole(Duration.ofMinutes(3)).leader().orElseThrow();
            String name = leader.equals("node1") ? "node2" : "node1";
            LabMember candidate = lab.member(name);
            ProcessHandle server = ProcessHandle.of(lab.postmaster(candidate)).orElseThrow();
            Path gate = Files.createFile(lab.directory().resolve("gate"));
            lab.startBeside(
                    lab.toolOf(plan.product(), "switchover", "--candidate", name, "--force"),
                    "switchover.log");
            Awaitility.await("the promotion")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Files.exists(gate.resolveSibling("hangs")));
            Files.delete(gate);
            Signals.kill(lab.daemon(name).pid());
            lab.startDaemon(candidate);

            server.onExit().get(1, TimeUnit.MINUTES);
            lab.awaitWhole(Duration.ofMinutes(2));
            assertThat(lab.directory().resolve(name + ".log")).content().contains("[rule 110]");
        }
    }

    private static long starts(Path log) throws IOException {
        try (Stream<String> lines = Files.lines(log)) {
            return lines.filter(line -> line.contains("starting Matriarch")).count();
        }
    }

    private static boolean takesWrites(LabMember member, String password) {
        // One that is stopped refuses at once; one that is slow to answer is not stopped.
        try (Connection connection =
                        MemberWriter.connectPatiently(member.postgresPort(), password);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select pg_is_in_recovery()")) {
            return row.next() && !row.getBoolean(1);
        } catch (SQLException e) {
            return false; // it was stopped
        }
    }
}
