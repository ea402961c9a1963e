package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.MemberFile;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * To get deleted rows back, an operator starts a snapshot of a standby with the same scope and name
 * in another namespace. The snapshot has the addresses of the production cluster's members.
 */
@Tag("real")
@Tag("long")
class SnapshotInAnotherNamespaceTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void theSnapshotFetchesNoWalFromProduction() throws Throwable {
        Node primary = cluster.start(Plans.withTtl(Plans.asynchronous(), Plans.SHORT_TTL));
        Node standby = cluster.node("node2");
        primary.commitRows("deleted");
        cluster.awaitReplication(primary, cluster.others(primary));
        cluster.await(
                "a term with all members",
                () ->
                        Files.readString(standby.dataDirectory().resolve("matriarch.term"))
                                .contains("node3"));
        Node copy = configureInAnotherNamespace(standby);
        standby.snapshot(copy.dataDirectory());
        primary.execute("delete from commits");
        cluster.awaitReplication(primary, cluster.others(primary));

        copy.start();

        cluster.awaitPrimary(List.of(copy));
        assertThat(copy.rows("deleted")).as("rows in the snapshot").isEqualTo(TestCluster.ROWS);
        assertThat(cluster.awaitHealthy().name()).isEqualTo(primary.name());
        assertThat(primary.rows("deleted")).as("rows in production").isZero();
    }

    /** The copy has its own ports and directory, as if it ran on another machine. */
    private Node configureInAnotherNamespace(Node original) throws Exception {
        Lab lab = cluster.lab();
        LabMember member = LabMember.direct("copy", lab.member(original.name()).storePort());
        Node copy = new Node(lab, member, Optional.empty());
        Shell.copy(original.configuration(), copy.configuration());
        copy.editConfiguration("namespace: " + MemberFile.NAMESPACE, "namespace: /restored/");
        copy.editConfiguration(original.address(), copy.address());
        copy.editConfiguration(original.url("").getAuthority(), copy.url("").getAuthority());
        copy.editConfiguration(
                original.dataDirectory().toString(), copy.dataDirectory().toString());
        return copy;
    }
}
