package io.matriarch.endtoend;

import static io.matriarch.endtoend.Course.CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.LabPlan.Product;
import io.matriarch.lab.Peer;
import io.matriarch.lab.ToolRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What was made for the peer and its users works with a cluster of ours as it is: each client knows
 * the leader after a switchover and after the loss of its node.
 */
@Tag("real")
@Tag("long")
class OutsideClientsTest {
    /** A short lease, so that a lost node is replaced soon. */
    @RegisterExtension
    static final Course COURSE = new Course(LabPlan.three().timed(3, 5, 5), Lab::start);

    private OutsidePrograms programs;
    private RoutingPrograms routes;

    private static final int SOME_ROWS = 100;

    /** Whom a client takes for the leader; empty while it knows none. */
    @FunctionalInterface
    private interface Client {
        String leader() throws Exception;
    }

    @BeforeEach
    void programs() {
        programs = new OutsidePrograms(COURSE.lab());
        routes = new RoutingPrograms(COURSE.lab());
    }

    private static void follows(Client client) throws Exception {
        String first = COURSE.leader();
        knows(client, first);
        String second = COURSE.replicas().get(0);
        COURSE.lab().rest().switchover(COURSE.lab().member(first), first, second);
        knows(client, second);
        COURSE.awaitLeader(second);
        COURSE.writers().assertNeverTwo();

        COURSE.lab().loseNode(second);
        COURSE.awaitPicture(
                "another leader", p -> p.leader().filter(name -> !name.equals(second)).isPresent());
        knows(client, COURSE.leader());
        COURSE.lab().startDaemon(COURSE.lab().member(second));
        COURSE.lab().awaitWhole(Course.PATIENCE);
    }

    private static void knows(Client client, String leader) {
        COURSE.await50("the client at " + leader, () -> client.leader().equals(leader));
    }

    private void awaitReader(int port, String database) {
        COURSE.await50("a standby", () -> !routes.reading(port, database).isEmpty());
    }

    /** Older files have no more than the bare option, which asks for another path. */
    @ParameterizedTest
    @ValueSource(strings = {"option httpchk OPTIONS /primary", "option httpchk"})
    void haproxyLeadsWritersToThePrimaryAndReadersToStandbys(String check) throws Exception {
        List<Integer> ports = routes.haproxy("option httpchk OPTIONS /primary", check);
        follows(() -> routes.writing(ports.get(0)));
        awaitReader(ports.get(1), "postgres");
    }

    @Test
    void nginxFollowsByItsCallback() throws Exception {
        List<Integer> ports = routes.nginx();
        follows(() -> routes.writing(ports.get(0)));
        awaitReader(ports.get(1), "postgres");
    }

    @Test
    void readersLeaveALaggingStandbyAndWritersStayConnected() throws Exception {
        List<Integer> nginx = routes.nginx();
        List<Integer> haproxy = routes.haproxy("OPTIONS", "OPTIONS");
        String lagging = COURSE.replicas().get(0);
        String healthy = COURSE.replicas().get(1);
        knows(() -> routes.writing(nginx.get(0)), COURSE.leader());
        for (int port : List.of(nginx.get(1), haproxy.get(1))) {
            knows(() -> routes.reading(port, "postgres"), lagging);
        }
        try (Connection writer = routes.connect(nginx.get(0), "postgres");
                Statement statement = writer.createStatement()) {
            COURSE.ask(lagging, "select pg_wal_replay_pause()");
            for (int i = 0; i < 3; i++) {
                statement.execute(
                        "select pg_logical_emit_message(false, 'a', 'b'), pg_switch_wal()");
            }
            for (int port : List.of(nginx.get(1), haproxy.get(1))) {
                COURSE.await50(
                        "only " + healthy,
                        () ->
                                IntStream.range(0, 6)
                                        .allMatch(
                                                i ->
                                                        routes.reading(port, "postgres")
                                                                .equals(healthy)));
            }
            assertThat(statement.execute("select pg_sleep(2)")).isTrue();
        } finally {
            COURSE.ask(lagging, "select pg_wal_replay_resume()");
        }
    }

    @Test
    void poolersFollowBehindHaproxy() throws Exception {
        List<Integer> haproxy = routes.haproxy("OPTIONS", "GET");
        int pgbouncer = routes.pgbouncer(haproxy);
        int pgpool = routes.pgpool(haproxy);
        follows(
                () -> {
                    String leader = routes.writing(pgbouncer);
                    return routes.writing(pgpool).equals(leader) ? leader : "";
                });
        awaitReader(pgbouncer, "postgres_readonly");
        awaitReader(pgpool, "postgres");
    }

    @Test
    void pgbouncerFollowsByTheMembersCallbacks() throws Exception {
        RoutingPrograms.Following pgbouncer = routes.pgbouncerAlone();
        call(pgbouncer.callback());
        follows(() -> routes.writing(pgbouncer.port()));
    }

    private static void call(Path callback) throws Exception {
        String callbacks =
                "\npostgresql:\n  callbacks: {on_role_change: %1$s, on_reload: %1$s}\n"
                        .formatted(callback);
        for (String member : COURSE.names()) {
            COURSE.edit(member, yaml -> yaml.replace("\npostgresql:\n", callbacks));
        }
    }

    @Test
    void nothingIsDoneBehindPgbouncerWhileATransactionGoesOn() throws Exception {
        RoutingPrograms.Following pgbouncer = routes.pgbouncerAlone();
        COURSE.await50("PgBouncer", () -> !routes.writing(pgbouncer.port()).isEmpty());
        Path callback = pgbouncer.callback();
        String script = Files.readString(callback);
        Files.writeString(callback, script.replace("console 30 PAUSE", "console 1 PAUSE"));
        Path done = callback.resolveSibling("done");
        try (Connection busy = routes.connect(pgbouncer.port(), "postgres")) {
            busy.setAutoCommit(false);
            busy.createStatement().execute("select 1");
            List<String> command = List.of(callback.toString(), "during", "touch", done.toString());
            assertThat(COURSE.lab().startBeside(command, "refused.log").waitFor()).isEqualTo(1);
            assertThat(done).doesNotExist();
            assertThat(Files.readString(callback.resolveSibling("refused.log")))
                    .contains("could not pause PgBouncer within 30 s");
            assertThat(routes.writing(pgbouncer.port())).as("others go on").isNotEmpty();
            busy.commit();
        }
    }

    /** Not one of them has to try anything again. */
    @Test
    void clientsOfAPausedPgbouncerSeeASwitchoverAsADelay() throws Exception {
        RoutingPrograms.Following pgbouncer = routes.pgbouncerAlone();
        String next = COURSE.replicas().get(0);
        COURSE.await50("PgBouncer", () -> !routes.writing(pgbouncer.port()).isEmpty());
        try (PatientClients clients =
                new PatientClients(pgbouncer.port(), COURSE.lab().password())) {
            COURSE.await50("rows", () -> clients.rows() > SOME_ROWS);
            List<String> command = new ArrayList<>();
            command.addAll(List.of(pgbouncer.callback().toString(), "during"));
            command.addAll(
                    COURSE.lab()
                            .toolOf(
                                    Product.MATRIARCH,
                                    "switchover",
                                    CLUSTER,
                                    "--candidate",
                                    next,
                                    "--force"));
            Process planned = COURSE.lab().startBeside(command, "planned.log");
            assertThat(planned.waitFor()).isZero();
            int before = clients.rows();
            COURSE.await50("more rows", () -> clients.rows() > before + SOME_ROWS);
            clients.end();
            assertThat(COURSE.leader()).isEqualTo(next);
            assertThat(COURSE.ask(next, "select count(*) from patience"))
                    .isEqualTo(Integer.toString(clients.rows()));
            System.out.println("the slowest row took " + clients.longestMillis() + " ms");
        }
    }

    /** The names of the peer's metrics are not to promtool's taste, and stay. */
    @Test
    void prometheusKnowsThePrimary() throws Exception {
        int port = programs.prometheus();
        assertThat(programs.complaints(COURSE.get(COURSE.leader(), "/metrics").body()))
                .allMatch(complaint -> complaint.startsWith("patroni_"));
        follows(() -> OutsidePrograms.primaryOf(port));
    }

    @Test
    void checkPatroniIsContent() throws Exception {
        follows(
                () -> {
                    for (LabMember member : COURSE.lab().members()) {
                        String asked = "-e http://127.0.0.1:" + member.publicRestPort();
                        if (programs.checkPatroni(asked + " node_is_leader").code() == 0) {
                            return member.name();
                        }
                    }
                    return "";
                });
        for (String line : Manual.chapter(OutsidePrograms.PAGE, "check_patroni").get(0).lines()) {
            String words = programs.here(line).replaceFirst("^check_patroni ", "");
            ToolRun run = programs.checkPatroni(words);
            assertThat(run.code()).as(line + "\n" + run.output()).isZero();
        }
    }

    @Test
    void aReaderOfTheKeyKnowsTheLeader() throws Exception {
        Path file = programs.reader();
        follows(() -> Files.exists(file) ? Files.readString(file).strip() : "");
    }

    @Test
    void thePeersToolDrivesTheCluster() throws Exception {
        Assumptions.assumeTrue(
                Peer.find().isPresent(), "no Patroni on this machine; dev/patroni installs one");
        String leader = COURSE.leader();
        String candidate = COURSE.replicas().get(0);
        String other = COURSE.replicas().get(1);
        assertThat(peer("list")).contains(leader, candidate, other, "Leader", "streaming");
        assertThat(peer("switchover", "--candidate", candidate, "--force"))
                .contains("Successfully switched over to \"" + candidate + "\"");
        COURSE.awaitLeader(candidate);
        assertThat(peer("pause", "--wait")).contains("cluster management is paused");
        assertThat(peer("list")).contains(" Maintenance mode: on");
        assertThat(peer("resume", "--wait")).contains("cluster management is resumed");

        assertThat(peer("edit-config", "--pg", "max_connections=51", "--force"))
                .contains("Configuration changed");
        COURSE.await50("what waits", () -> peer("list").contains("max_connections: 50->51"));
        assertThat(peer("restart", "--force"))
                .contains("Success: restart on member " + leader)
                .contains("Success: restart on member " + candidate)
                .contains("Success: restart on member " + other);
        COURSE.awaitLeader(candidate);
        assertThat(COURSE.ask(other, "show max_connections")).isEqualTo("51");

        assertThat(peer("reinit", other, "--force", "--wait"))
                .contains("Success: reinitialize for member " + other)
                .contains("Reinitialize is completed on: " + other);
        COURSE.awaitLeader(candidate);
    }

    private static String peer(String command, String... words) throws Exception {
        String[] all = new String[words.length + 2];
        all[0] = command;
        all[1] = CLUSTER;
        System.arraycopy(words, 0, all, 2, words.length);
        ToolRun run = COURSE.lab().run(COURSE.lab().toolOf(Product.PEER, all), "");
        assertThat(run.code()).as(run.output()).isZero();
        return run.output();
    }
}
