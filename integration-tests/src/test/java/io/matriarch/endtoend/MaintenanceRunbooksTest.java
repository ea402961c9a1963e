package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.election.Node;
import io.matriarch.election.Plans;
import io.matriarch.election.TestCluster;
import io.matriarch.election.Workload;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The runbooks of the maintenance page, as written. The rolling restart has its own class. */
@Tag("real")
@Tag("long")
class MaintenanceRunbooksTest {
    private static final LabPlan PLAN = LabPlan.three().timed(30, 2, 10);
    private static final String[] ALL = {"node1", "node2", "node3"};

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void rotatePasswords() throws Exception {
        // By default, the lab trusts local connections.
        LabPlan plan = Plans.replace(PLAN, "- data-checksums", "- data-checksums\n    - auth: md5");
        String login = "  authentication: {username: admin, password: old}\n";
        Node primary = cluster.start(Plans.replace(plan, "restapi:\n", "restapi:\n" + login));
        Lab lab = cluster.lab();
        Runbook runbook = new Runbook(lab, "Rotate passwords");
        try (ProxiedClients clients = new ProxiedClients(cluster, primary, "")) {
            String sample = runbook.text();
            for (String member : ALL) {
                edit(member, yaml -> withPasswords(yaml, sample));
            }
            String typed =
                    "NEW_SUPERUSER_PASSWORD\n".repeat(2)
                            + "NEW_REPLICATION_PASSWORD\n".repeat(2)
                            + "NEW_REWIND_PASSWORD\n".repeat(2);
            runbook.shell(onServer(primary, lab.password()) + runbook.text().strip(), typed);
            assertThat(clients.errorsAfter(40)).as("before the reload").isEmpty();
            runbook.systemctl(ALL);
            String credentials =
                    "  authentication: {username: admin, password: NEW_API_PASSWORD}\n";
            edit("ctl", yaml -> yaml.replace("ctl:\n", "ctl:\n" + credentials));
            assertThat(clients.errorsAfter(15)).as("after the reload").isEmpty();
            assertThat(runbook.run()).doesNotContain("Failed");
            runbook.assertFinished();
            assertThat(clients.errorsAfter(15)).isEmpty();
        }

        // A replica that was promoted by mistake needs all three passwords to come back.
        Node replica = cluster.node("node2");
        // The login checks of the members can have failed before the reload.
        String rejected = "password authentication failed for user \"re";
        List<String> earlier = replica.logLines(rejected);
        runbook.shell(
                onServer(replica, "NEW_SUPERUSER_PASSWORD")
                        + "psql -U postgres -c 'select pg_promote(false)'",
                "");
        cluster.await("a rewind", () -> !replica.logLines("pg_rewind").isEmpty());
        cluster.await("streaming", () -> replica.status("/readiness") == 200);
        assertThat(replica.logLines(rejected)).isEqualTo(earlier);
    }

    /** Without a terminal, psql reads the passwords from its standard input. */
    private String onServer(Node node, String password) throws Exception {
        Lab lab = cluster.lab();
        return "PATH=%s:$PATH PGHOST=127.0.0.1 PGPORT=%d PGPASSWORD=%s setsid -w "
                .formatted(
                        lab.binaries().postgres(),
                        lab.member(node.name()).postgresPort(),
                        password);
    }

    private static String withPasswords(String yaml, String sample) {
        String changed = yaml;
        Matcher role = Pattern.compile("(\\{username: \\w+, password: )\\w+}").matcher(sample);
        while (role.find()) {
            assertThat(changed).contains(role.group(1));
            changed = changed.replaceFirst(Pattern.quote(role.group(1)) + "\\w+}", role.group());
        }
        return changed;
    }

    @Test
    void addAndRemoveAMember() throws Exception {
        LabPlan plan = Plans.withDynamic(PLAN, "synchronous_mode: true");
        cluster.prepare(Plans.withDynamic(plan, "member_slots_ttl: 10s"));
        Lab lab = cluster.lab();
        Node first = cluster.node("node1");
        Node second = cluster.node("node2");
        first.start();
        cluster.awaitPrimary(List.of(first));
        second.start();
        cluster.awaitSynchronous(first, List.of(second));
        first.execute("create table commits (id text primary key)");

        try (Workload load = Workload.start(cluster)) {
            Runbook add = new Runbook(lab, "Add a member");
            add.systemctl("node3");
            cluster.awaitHealthy();
            assertThat(add.run()).containsPattern("node3 .* streaming");
            add.assertFinished();

            Runbook remove = new Runbook(lab, "Remove a member");
            remove.run();
            remove.systemctl("node1");
            cluster.await("the end of the member key", () -> lab.picture().rows().size() == 2);
            assertThat(remove.run()).contains("node2", "node3").doesNotContain("node1");
            remove.assertFinished();

            load.awaitCommits(second);
            cluster.await(
                    "the end of the slot",
                    () ->
                            second.column("select slot_name from pg_replication_slots")
                                    .equals(List.of("node3")));
            load.assertNoSplitBrain();
        }
    }

    @Test
    void moveFromEtcdToEmbeddedRaft() throws Exception {
        // "pause --wait" and "resume --wait" give the members only loop_wait.
        LabPlan plan = PLAN.timed(40, 10, 15);
        Node primary = cluster.start(Plans.withDynamic(plan, "synchronous_mode: true"));
        Lab lab = cluster.lab();
        cluster.awaitSynchronous(primary, cluster.others(primary));
        String config = lab.tool("", "show-config").output();
        Map<String, Long> postmasters = RollingRestartTest.postmasters(cluster);
        Runbook runbook = new Runbook(lab, "Move to another DCS");
        UnaryOperator<String> here =
                line -> line.replace("/run/haproxy", lab.directory().toString());
        try (ProxiedClients clients =
                new ProxiedClients(cluster, primary, "    " + here.apply(runbook.text()))) {
            runbook.run();
            assertThat(runbook.run(here)).as("errors of HAProxy").isBlank();
            runbook.systemctl(ALL);
            useRaft();
            assertThat(clients.errorsAfter(15)).as("without daemons").isEmpty();
            runbook.systemctl(ALL);
            assertThat(cluster.awaitHealthy()).isEqualTo(primary);
            cluster.await(
                    "the system identifier",
                    () -> lab.tool("", "list").output().matches("(?s).*demo \\(\\d+\\).*"));
            assertThat(runbook.run())
                    .containsPattern("node1 .* Leader")
                    .contains("Maintenance mode");
            runbook.run(here);
            runbook.assertFinished();
            assertThat(clients.errorsAfter(25)).isEmpty();
        }
        assertThat(lab.tool("", "show-config").output()).isEqualTo(config);
        assertThat(RollingRestartTest.postmasters(cluster)).isEqualTo(postmasters);
        cluster.awaitSynchronous(primary, cluster.others(primary));
    }

    private void useRaft() throws IOException {
        List<String> addresses =
                LoopbackPorts.free(3).stream().map(port -> "127.0.0.1:" + port).toList();
        for (int i = 0; i < ALL.length; i++) {
            String self = addresses.get(i);
            List<String> partners =
                    addresses.stream().filter(other -> !other.equals(self)).toList();
            Path data = cluster.lab().directory().resolve("raft-" + ALL[i]);
            useDcs(
                    ALL[i],
                    "raft: {self_addr: %s, partner_addrs: %s, data_dir: %s}"
                            .formatted(self, partners, data));
        }
        useDcs("ctl", "raft: {partner_addrs: " + addresses + "}");
    }

    /** The DCS section is the last one in each file. */
    private void useDcs(String file, String section) throws IOException {
        edit(file, yaml -> yaml.substring(0, yaml.indexOf("\netcd3:") + 1) + section + "\n");
    }

    private void edit(String name, UnaryOperator<String> change) throws IOException {
        Path file = cluster.lab().directory().resolve(name + ".yml");
        Files.writeString(file, change.apply(Files.readString(file)));
    }
}
