package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A mistake in postgresql.pg_hba is refused, or can be corrected through the REST API. */
@Tag("real")
@Tag("long")
class LockedOutDaemonTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void correctedRulesReachAServerThatRefusesTheDaemon() throws Exception {
        cluster.prepare(Plans.withTtl(LabPlan.three(), 30));
        Node node = cluster.node("node1");
        node.start();
        cluster.awaitPrimary(List.of(node));
        Path file = node.dataDirectory().resolve("pg_hba.conf");

        assertThat(setRule(node, "host all all 127.0.0.1/32 reject").statusCode()).isEqualTo(200);
        cluster.await("the rule in the file", () -> Files.readString(file).contains("reject"));
        node.killDaemon();
        node.clearLog();
        node.start();
        cluster.await("a refused login", () -> !node.logLines("pg_hba.conf rejects").isEmpty());
        cluster.await(
                "the corrected rule in the DCS",
                () ->
                        node.status("/config") == 200
                                && setRule(node, "host all all 127.0.0.1/32 md5").statusCode()
                                        == 200);
        cluster.awaitPrimary(List.of(node));

        HttpResponse<String> refused = setRule(node, "host all 127.0.0.1/32 md5");
        assertThat(refused.statusCode()).isEqualTo(422);
        assertThat(refused.body()).contains("postgresql.pg_hba is invalid: line 1");
    }

    private static HttpResponse<String> setRule(Node node, String rule) throws Exception {
        return node.request(
                "PATCH", "/config", "{\"postgresql\": {\"pg_hba\": [\"" + rule + "\"]}}");
    }
}
