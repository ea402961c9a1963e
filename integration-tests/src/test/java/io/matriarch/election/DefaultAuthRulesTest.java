package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Peer;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster whose file has neither {@code postgresql.pg_hba} nor an auth option for initdb. */
@Tag("real")
@Tag("long")
class DefaultAuthRulesTest {
    private static final LabPlan PLAN =
            LabPlan.three()
                    .timed(20, 2, 5)
                    .customized((_, yaml) -> yaml.replace("    - auth: trust\n", ""));

    @RegisterExtension final TestCluster cluster = new TestCluster();

    /** The superuser has another name than the operating system user. */
    @Test
    void bothProductsLogInOverTheSocketAndRewind() throws Exception {
        assumeTrue(Peer.find().isPresent(), "no Patroni on this machine; dev/patroni installs one");
        cluster.prepare(PLAN.withMembers(2));
        Node ours = cluster.node("node1");
        Node patroni = cluster.node("node2");
        for (Node node : cluster.nodes()) {
            useSocketAsAdmin(node);
        }
        ours.start();
        cluster.awaitPrimary(List.of(ours));
        startPatroni(patroni);
        cluster.createTable();
        assertThat(ours.column("select auth_method from pg_hba_file_rules"))
                .doesNotContain("trust");

        diverge(ours, patroni);
        ours.start();
        assertRewound(ours, patroni);

        diverge(patroni, ours);
        startPatroni(patroni);
        assertRewound(patroni, ours);
    }

    @Test
    void thePlaceholderStopsOnlyABootstrap() throws Exception {
        String placeholder = "restapi:\n  authentication: {username: admin, password: '#FIXME'}\n";
        cluster.prepare(PLAN.withMembers(1));
        Node node = cluster.node("node1");
        node.editConfiguration("restapi:\n", placeholder);
        node.start();
        assertThat(node.daemon().waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(node.logLines("cannot bootstrap a cluster: the placeholder"))
                .isNotEmpty()
                .allMatch(line -> line.contains("restapi.authentication.password"));

        node.editConfiguration(placeholder, "restapi:\n");
        node.start();
        cluster.awaitPrimary(List.of(node));

        node.stop();
        node.editConfiguration("restapi:\n", placeholder);
        node.start();
        cluster.awaitPrimary(List.of(node));
    }

    /** The lab's clients log in as postgres, so a script without a password creates that role. */
    private void useSocketAsAdmin(Node node) throws Exception {
        String socket = cluster.lab().directory().toString();
        String script =
                "%s/psql -Xw -h %s -p %d -U admin -d postgres -c \"create user postgres superuser password '%s'\"\n"
                        .formatted(
                                cluster.lab().binaries().postgres(),
                                socket,
                                cluster.lab().member(node.name()).postgresPort(),
                                cluster.lab().password());
        String file = node.name() + ".sh";
        Files.writeString(cluster.lab().directory().resolve(file), "unset PGPASSFILE\n" + script);
        node.editConfiguration("username: postgres", "username: admin");
        node.editConfiguration("directories: ''", "directories: " + socket);
        node.editConfiguration(
                "  pgpass:", "  use_unix_socket: true\n  use_unix_socket_repl: true\n  pgpass:");
        node.editConfiguration(
                "  initdb:", "  post_bootstrap: sh " + socket + "/" + file + "\n  initdb:");
    }

    private void startPatroni(Node node) throws Exception {
        cluster.lab().startDaemon(cluster.lab().member(node.name()), LabPlan.Product.PEER);
    }

    private void diverge(Node primary, Node standby) throws Exception {
        primary.freezeWalSender(standby);
        primary.commitRows("lost", "synchronous_commit = local");
        primary.kill();
        cluster.awaitPrimary(List.of(standby));
    }

    private void assertRewound(Node standby, Node primary) throws Exception {
        assertThat(cluster.awaitHealthy()).isEqualTo(primary);
        assertThat(standby.logLines("running pg_rewind")).isNotEmpty();
        assertThat(standby.logLines("authentication failed")).isEmpty();
        cluster.awaitReplication(primary, List.of(standby));
        assertThat(standby.rows("lost")).isZero();
    }
}
