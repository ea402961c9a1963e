package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code demote-cluster} and {@code promote-cluster}. */
class ClusterRoleTest {
    private static final String NOON = "2026-11-23 12:00:00 ";
    private CtlRun ctl;

    @BeforeEach
    void open() throws IOException {
        ctl = new CtlRun().threeMembers().answers("PATCH /config", 200, "{}");
    }

    @AfterEach
    void close() {
        ctl.close();
    }

    private void become(String role, String state) {
        ctl.member("pg1", 15431, "\"state\":\"" + state + "\",\"role\":\"" + role + "\"");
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
        ctl.key("config", "{\"standby_cluster\":{\"host\":\"10.0.0.9\"}}")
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

        ctl.key("config", "{\"standby_cluster\":{\"host\":\"10.0.0.8,10.0.0.9\"}}");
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
