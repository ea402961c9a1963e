package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code demote-cluster} and {@code promote-cluster}. */
class ClusterRoleTest {
    private static final String NOON = "2026-11-23 12:00:00 ";
    private static final int RETRIES = 10;

    private final int port = LoopbackPorts.free(1).get(0);
    private final ServerSocket primaryCluster = new ServerSocket();
    private CtlRun ctl;

    ClusterRoleTest() throws IOException {}

    @BeforeEach
    void open() throws IOException {
        ctl = new CtlRun().threeMembers().answers("PATCH /config", 200, "{}");
    }

    @AfterEach
    void close() throws IOException {
        ctl.close();
        primaryCluster.close();
    }

    private CtlRun follow(String hosts) {
        return ctl.key(
                "config",
                "{\"standby_cluster\":{\"host\":\"%s\",\"port\":%d}}".formatted(hosts, port));
    }

    private void startPrimaryCluster() {
        listen("N");
    }

    /** Replies to the first packet of each connection, which asks PostgreSQL for TLS. */
    private void listen(String reply) {
        try {
            primaryCluster.bind(new InetSocketAddress("127.0.0.1", port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread thread = new Thread(() -> serve(reply), "primary-cluster");
        thread.setDaemon(true);
        thread.start();
    }

    private void serve(String reply) {
        while (!primaryCluster.isClosed()) {
            try (Socket client = primaryCluster.accept()) {
                client.getInputStream().readNBytes(8);
                client.getOutputStream().write(reply.getBytes(StandardCharsets.US_ASCII));
            } catch (IOException e) {
                if (!primaryCluster.isClosed()) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private void nothingChangesFor(int naps) {
        ctl.naps.addAll(Collections.nCopies(naps, () -> {}));
    }

    @Test
    void aPromotionWaitsForAPrimaryClusterThatComesBack() {
        become("standby_leader", "running");
        follow("127.0.0.1");
        nothingChangesFor(2);
        ctl.naps.add(
                () -> {
                    assertThat(ctl.requests).isEmpty();
                    startPrimaryCluster();
                });
        ctl.naps.add(() -> become("primary", "running"));
        CtlRun.Result result = ctl.run("", "promote-cluster", "demo", "--force");
        assertThat(result.code()).isZero();
        assertThat(result.out()).contains("cluster is successfully promoted");
        assertThat(result.err()).contains("retrying for 10 s").doesNotContain("WARNING");
    }

    @Test
    void aPromotionWithoutThePrimaryClusterSaysWhatMayBeLostAndAsks() {
        become("standby_leader", "running");
        follow("127.0.0.1");
        nothingChangesFor(RETRIES);
        CtlRun.Result result = ctl.run("n\n", "promote-cluster", "demo");
        assertThat(result.err())
                .contains("127.0.0.1:" + port, "WARNING", "will be lost")
                .endsWith("Error: Aborted cluster promotion\n");
        assertThat(result.out()).endsWith("Are you sure you want to promote demo cluster? [y/N]: ");
        assertThat(result.code()).isEqualTo(1);
        assertThat(ctl.naps).isEmpty();
        assertThat(ctl.requests).isEmpty();
    }

    /** A proxy without a backend accepts the connection and closes it. */
    @Test
    void aForcedPromotionWithoutThePrimaryClusterEndsWithAWarning() {
        become("standby_leader", "running");
        follow("127.0.0.1");
        listen("");
        nothingChangesFor(RETRIES);
        ctl.naps.add(() -> become("primary", "running"));
        CtlRun.Result result = ctl.run("", "promote-cluster", "demo", "--force");
        assertThat(result.code()).isZero();
        assertThat(result.out()).contains("cluster is successfully promoted");
        assertThat(result.err().lines().reduce((first, second) -> second).orElse(""))
                .contains("WARNING", "was promoted while the primary cluster was unreachable");
    }

    @Test
    void aPromotionFromAnArchiveHasNoServerToWaitFor() {
        become("standby_leader", "running");
        ctl.key("config", "{\"standby_cluster\":{\"restore_command\":\"false\"}}");
        ctl.naps.add(() -> become("primary", "running"));
        CtlRun.Result result = ctl.run("", "promote-cluster", "demo", "--force");
        assertThat(result.code()).isZero();
        assertThat(result.err()).isEmpty();
    }

    private void become(String role, String state) {
        ctl.member("pg1", 15431, "\"state\":\"" + state + "\",\"role\":\"" + role + "\"");
    }

    private void publishLogicalSlot() {
        ctl.key(
                "status",
                "{\"optime\":1,\"matriarch_logical_slots\":{\"timeline\":1,\"required\":[\"cdc\"]}}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "demote-cluster demo --force --host 127.0.0.1",
                "edit-config demo --force -s standby_cluster.host=127.0.0.1"
            })
    void aDemotionIsRefusedWhileTheClusterHasLogicalSlots(String command) {
        publishLogicalSlot();
        ctl.naps.add(() -> become("standby_leader", "running"));

        CtlRun.Result result = ctl.run("", command.split(" "));

        assertThat(result.code()).isEqualTo(1);
        assertThat(result.err()).contains("logical slot \"cdc\"", "--accept-data-loss");
        assertThat(ctl.requests).isEmpty();
    }

    @Test
    void theOperatorCanAcceptTheLossOfLogicalSlots() {
        ctl.answers("PATCH /config?force=true", 200, "{}");
        publishLogicalSlot();
        ctl.naps.add(() -> become("standby_leader", "running"));

        CtlRun.Result result =
                ctl.run(
                        "y\n",
                        "demote-cluster",
                        "demo",
                        "--host",
                        "127.0.0.1",
                        "--accept-data-loss");

        assertThat(result.err()).contains("logical slot \"cdc\"", "miss");
        assertThat(ctl.requests).singleElement().asString().startsWith("PATCH /config?force=true ");
        assertThat(result.out()).contains("successfully demoted");
    }

    @Test
    void aLongDemotionThroughAnArchiveSaysWhatItWaitsFor() {
        ctl.naps.add(
                () -> ctl.key("config", "{\"standby_cluster\":{\"restore_command\":\"true\"}}"));
        for (int look = 0; look < 60; look++) {
            ctl.naps.add(() -> become("demoted", "stopped"));
        }
        ctl.naps.add(() -> become("standby_leader", "running"));

        CtlRun.Result result =
                ctl.run("y\n", "demote-cluster", "demo", "--restore-command", "true");

        assertThat(result.err()).containsOnlyOnce("until pg1 has archived all its WAL");
        assertThat(result.code()).isZero();
    }

    @Test
    void aDemotionIsAwaited() {
        ctl.naps.add(() -> become("demoted", "stopped"));
        ctl.naps.add(() -> become("standby_leader", "running"));
        CtlRun.Result result =
                ctl.run(
                        "y\n",
                        "demote-cluster",
                        "demo",
                        "--host",
                        "10.0.0.9",
                        "--port",
                        "5433",
                        "--primary-slot-name",
                        "demo");
        assertThat(result.err()).isEmpty();
        assertThat(result.code()).isZero();
        assertThat(result.out())
                .startsWith("Current cluster topology\n+ Cluster: demo ")
                .containsSubsequence(
                        "Are you sure you want to demote demo cluster? [y/N]: ",
                        NOON
                                + "cluster is unlocked: False, leader role: primary, leader state: running\n",
                        NOON
                                + "cluster is unlocked: False, leader role: demoted, leader state: stopped\n",
                        NOON + "cluster is successfully demoted\n+ Cluster: demo ");
        assertThat(ctl.requests)
                .containsExactly(
                        "PATCH /config {\"standby_cluster\": {\"host\": \"10.0.0.9\", \"port\":"
                                + " 5433, \"primary_slot_name\": \"demo\"}}");
    }

    @Test
    void itLooksMoreOftenThanItSpeaks() {
        for (int look = 0; look < 5; look++) {
            ctl.naps.add(() -> {});
        }
        ctl.naps.add(() -> become("standby_leader", "running"));
        CtlRun.Result result = ctl.run("", "demote-cluster", "--force", "--host", "10.0.0.9");
        assertThat(result.out().lines().filter(line -> line.contains("cluster is unlocked")))
                .hasSize(2);
        assertThat(result.out()).contains("cluster is successfully demoted");
    }

    @Test
    void theLeaseMayMoveMeanwhile() {
        ctl.naps.add(
                () -> {
                    become("demoted", "stopped");
                    ctl.key("leader", "pg2")
                            .member(
                                    "pg2",
                                    15432,
                                    "\"state\":\"running\",\"role\":\"standby_leader\"");
                });
        ctl.naps.add(() -> become("replica", "running"));
        CtlRun.Result result =
                ctl.run("", "demote-cluster", "--force", "--restore-command", "cp %f %p");
        assertThat(result.out())
                .contains(
                        "leader role: standby_leader, leader state: running, previous leader state:"
                                + " 'stopped'\n",
                        "cluster is successfully demoted");
    }

    @Test
    void aPromotionAsksWhetherTheOtherSiteStillWrites() {
        startPrimaryCluster();
        follow("127.0.0.1")
                .member(
                        "pg1",
                        15431,
                        "\"state\":\"running\",\"role\":\"standby_leader\","
                                + "\"replication_state\":\"streaming\"");
        CtlRun.Result declined = ctl.run("n\n", "promote-cluster", "demo");
        assertThat(declined.err())
                .startsWith("This cluster still streams from the primary cluster. ")
                .endsWith("Error: Aborted cluster promotion\n");
        assertThat(declined.code()).isEqualTo(1);
        assertThat(ctl.requests).isEmpty();

        follow("127.0.0.1,127.0.0.1");
        CtlRun.Result refused = ctl.run("y\n", "promote-cluster", "demo");
        assertThat(refused.err())
                .startsWith("Error: The primary cluster still accepts writes. Demote it first");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(ctl.requests).isEmpty();

        ctl.naps.add(() -> become("primary", "running"));
        CtlRun.Result result = ctl.run("", "promote-cluster", "demo", "--force");
        assertThat(result.out()).contains("cluster is successfully promoted");
        assertThat(ctl.requests).containsExactly("PATCH /config {\"standby_cluster\": null}");
    }

    @Test
    void removingTheSectionWithEditConfigIsCheckedLikeAPromotion() {
        follow("127.0.0.1,127.0.0.1")
                .member(
                        "pg1",
                        15431,
                        "\"state\":\"running\",\"role\":\"standby_leader\","
                                + "\"replication_state\":\"streaming\"");

        CtlRun.Result refused = ctl.run("y\n", "edit-config", "-s", "standby_cluster=null");
        assertThat(refused.err()).startsWith("Error: The primary cluster still accepts writes");
        assertThat(ctl.run("", "show-config").out()).contains("standby_cluster");

        assertThat(ctl.run("", "edit-config", "--force", "-s", "standby_cluster=null").out())
                .contains("Configuration changed");
    }

    @Test
    void anUnfinishedPromotionIsNotReportedAsAStandbyCluster() {
        become("standby_leader", "running");
        ctl.key("config", "{\"ttl\":30}");
        CtlRun.Result result = ctl.run("", "demote-cluster", "--host", "127.0.0.1", "--force");
        assertThat(result.err()).contains("still being promoted", "split-brain");
        assertThat(result.code()).isEqualTo(1);

        follow("127.0.0.1");
        assertThat(ctl.run("", "demote-cluster", "--host", "127.0.0.1", "--force").err())
                .isEqualTo("Error: Cluster is already in the required state\n");
        assertThat(ctl.requests).isEmpty();
    }

    @Test
    void anUnfinishedDemotionIsNotReportedAsAPrimaryCluster() {
        follow("127.0.0.1");
        CtlRun.Result result = ctl.run("", "promote-cluster", "--force");
        assertThat(result.err()).contains("still being demoted");
        assertThat(result.code()).isEqualTo(1);
        assertThat(ctl.requests).isEmpty();
    }

    @Test
    void aCancelledPromotionEndsTheWait() {
        String standby = "{\"standby_cluster\":{\"restore_command\":\"false\"}}";
        become("standby_leader", "running");
        ctl.key("config", standby);
        ctl.naps.add(() -> ctl.key("config", "{\"ttl\":30}"));
        ctl.naps.add(() -> ctl.key("config", standby));
        CtlRun.Result result = ctl.run("", "promote-cluster", "--force");
        assertThat(result.err()).contains("promotion was cancelled");
        assertThat(result.code()).isEqualTo(1);
    }

    @Test
    void whatCannotBeDoneIsSaid() {
        assertThat(ctl.run("", "demote-cluster", "--primary-slot-name", "s").err())
                .isEqualTo(
                        "Error: At least --host, --port or --restore-command should be specified\n");
        assertThat(ctl.run("", "demote-cluster", "--port", "x").code()).isEqualTo(2);
        assertThat(ctl.run("", "promote-cluster").err())
                .isEqualTo("Error: Cluster is already in the required state\n");
        ctl.answers("PATCH /config", 409, "no");
        assertThat(ctl.run("", "demote-cluster", "--host", "a", "--force").err())
                .isEqualTo(
                        "Error: Failed to demote demo cluster: /config PATCH status code=409, (no)\n");
        ctl.key("config", "{\"pause\":true}");
        assertThat(ctl.run("", "demote-cluster", "--host", "a").err())
                .startsWith("Error: Cluster is paused, demotion is not possible; ");
        ctl.store.delete(CtlRun.scope("demo"), "leader");
        CtlRun.Result leaderless = ctl.run("", "promote-cluster");
        assertThat(leaderless.err())
                .isEqualTo("Error: Cluster has no leader, promotion is not possible\n");
        assertThat(leaderless.code()).isEqualTo(1);
    }
}
