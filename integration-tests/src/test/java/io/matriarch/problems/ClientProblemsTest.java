package io.matriarch.problems;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.endtoend.PoolerHosts;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Writes fail or a warning stays, although replication is healthy. */
@Tag("real")
@Tag("long")
class ClientProblemsTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();
    private final Operator operator = new Operator(cluster);

    @Test
    void aReadOnlyPrimaryAndADeadRouteAreCritical() throws Exception {
        Node primary = cluster.start(LabPlan.three().withMembers(2).timed(30, 2, 10));
        String patch =
                "{\"postgresql\": {\"parameters\": {\"default_transaction_read_only\": %s}}}";
        assertThat(primary.request("PATCH", "/config", patch.formatted("\"onn\"")).body())
                .contains("requires a Boolean value")
                .doesNotContain("skipping");
        operator.configure(primary, patch.formatted("\"on\""));
        assertThat(operator.awaitOnly(primary, "primary_read_only"))
                .contains("CRITICAL", "edit-config");
        operator.configure(primary, patch.formatted("null"));
        operator.awaitNoProblems();

        primary.execute("create database \"it's $HOME\"");
        primary.execute("alter database \"it's $HOME\" set default_transaction_read_only = on");
        primary.execute("alter database postgres set default_transaction_read_only = on");
        operator.runFirstCommand(operator.awaitOnly(primary, "primary_read_only"));
        operator.awaitNoProblems();

        PoolerHosts pooler = new PoolerHosts(cluster.lab(), PoolerHosts.Route.HAPROXY);
        primary.execute("create role app login password 'app'");
        pooler.setUp();
        Path file = pooler.file(0, "pgbouncer.ini");
        String valid = Files.readString(file);
        Files.writeString(file, valid.replaceAll("port=\\d+", "port=" + Ports.free(1).get(0)));
        pooler.console(0, "RELOAD");
        assertThat(operator.awaitOnly(primary, "pooler_failing"))
                .contains("CRITICAL", "does not reach a primary");
        Files.writeString(file, valid);
        pooler.console(0, "RELOAD");
        operator.awaitNoProblems();
    }

    @Test
    void aRemovedMemberIsDismissedByTheCommand() throws Exception {
        Node primary = cluster.start(LabPlan.three().timed(20, 2, 5));
        cluster.node("node3").stop();
        String explanation = operator.awaitOnly(primary, "member_down");
        operator.runFirstCommand(explanation.replace("at once with: ", "\n    Command:  "));
        cluster.await("the exit code 0", () -> operator.check().code() == 0);
        assertThat(primary.request("GET", "/overview", "").body()).doesNotContain("lost_at");
    }
}
