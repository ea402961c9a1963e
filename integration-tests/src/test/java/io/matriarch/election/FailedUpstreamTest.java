package io.matriarch.election;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** In strict mode, commits do not wait for ever beside a healthy cascading replica. */
@Tag("real")
@Tag("long")
class FailedUpstreamTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void theReplicaUsesTheLeaderWhileItsUpstreamCannotStart() throws Exception {
        // Without retention, the leader has no slot for a cascading replica in advance.
        cluster.prepare(
                Plans.withTag(
                        Plans.withDynamic(Plans.strict(Plans.synchronous()), "member_slots_ttl: 0"),
                        "node3",
                        "replicatefrom: node2"));
        Node leader = cluster.node("node1");
        Node upstream = cluster.node("node2");
        Node replica = cluster.node("node3");
        leader.start();
        cluster.awaitPrimary(List.of(leader));
        upstream.start();
        replica.start();
        cluster.awaitSynchronous(leader, List.of(upstream));
        awaitStandbys(upstream, replica);
        leader.execute(CommitWriter.CREATE_TABLE);

        Path settings = upstream.dataDirectory().resolve("postgresql.auto.conf");
        String intact = Files.readString(settings);
        Files.writeString(settings, "shared_preload_libraries = 'missing'\n", APPEND);
        upstream.killPostmaster();

        cluster.awaitSynchronous(leader, List.of(replica));
        leader.commitRows("fallback");
        assertThat(replica.logLines("replicatefrom member (node2) is not streaming")).isNotEmpty();

        Files.writeString(settings, intact);
        awaitStandbys(upstream, replica);
        awaitStandbys(leader, upstream);
        cluster.awaitSynchronous(leader, List.of(upstream));
        leader.commitRows("returned");
        cluster.await("the rows", () -> replica.rows("returned") == TestCluster.ROWS);
        cluster.await(
                "the removal of the leader's slot",
                () ->
                        leader.column("select slot_name from pg_replication_slots")
                                .equals(List.of(upstream.name())));
    }

    private void awaitStandbys(Node sender, Node only) {
        String query = "select application_name from pg_stat_replication where state = 'streaming'";
        cluster.await(
                only.name() + " as the only standby of " + sender.name(),
                () -> sender.column(query).equals(List.of(only.name())));
    }
}
