package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.conformance.Opening;
import io.matriarch.servers.EtcdCluster;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The section {@code etcd}: v3, unless v2 holds the same scope. */
@Tag("long")
@Tag("real")
class EtcdAliasTest {
    private static Dcs alias(EtcdCluster etcd, String section) {
        return Opened.open(
                section,
                Map.of("host", etcd.hosts()),
                Optional.of("a"),
                Opening.settings(Duration.ofSeconds(6)),
                hint -> {});
    }

    private static void leads(Dcs dcs) {
        Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(5));
        assertThat(dcs.acquire(seen, Opening.within(5)).isApplied()).isTrue();
    }

    @Test
    void leadsWhereTheOldInterfaceIsOffOrEmpty() {
        try (EtcdCluster off = EtcdCluster.start(1);
                Dcs dcs = alias(off, "etcd")) {
            leads(dcs);
        }
        try (EtcdCluster on = EtcdCluster.start(1, "--enable-v2");
                Dcs dcs = alias(on, "etcd")) {
            leads(dcs);
        }
    }

    @Test
    void doesNotLeadBesideAClusterInTheOldKeySpace() throws IOException, InterruptedException {
        try (EtcdCluster etcd = EtcdCluster.start(1, "--enable-v2");
                Dcs dcs = alias(etcd, "etcd")) {
            old(etcd, "/service/batman2/leader");
            leads(dcs);
            old(etcd, "/service/batman/leader");
            Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(5));
            assertThatThrownBy(() -> dcs.acquire(seen, Opening.within(5)))
                    .isInstanceOf(DcsException.Misconfigured.class)
                    .hasMessageContaining("v2");
            assertThatThrownBy(
                            () ->
                                    dcs.write(
                                            EntryKind.INITIALIZE,
                                            Optional.of(Value.of("")),
                                            Guard.absent(),
                                            Opening.within(5)))
                    .isInstanceOf(DcsException.Misconfigured.class);
            try (Dcs v3 = alias(etcd, "etcd3")) {
                leads(v3);
            }
        }
    }

    /** The record carries this member's name, so that renewing would take it over. */
    @Test
    void doesNotTakeItsNameOverBesideTheOldKeySpace() throws IOException, InterruptedException {
        try (EtcdCluster etcd = EtcdCluster.start(1, "--enable-v2")) {
            try (Dcs v3 = alias(etcd, "etcd3")) {
                leads(v3);
            }
            String before = record(etcd);
            old(etcd, "/service/batman/leader");
            try (Dcs again = alias(etcd, "etcd")) {
                Snapshot seen = again.read(Opening.SCOPE, Opening.within(5));
                assertThat(seen.leader()).contains("a");
                refusesToRenew(again, seen);
            }
            assertThat(record(etcd)).isEqualTo(before);
        }
    }

    /** A leader stops when members turn up that use v2, and goes on when they are gone. */
    @Test
    void doesNotGoOnLeadingOnceTheOldKeySpaceIsSeenInUse()
            throws IOException, InterruptedException {
        try (EtcdCluster etcd = EtcdCluster.start(1, "--enable-v2");
                Dcs dcs = alias(etcd, "etcd")) {
            leads(dcs);
            Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(5));
            old(etcd, "/service/batman/leader");
            // What a watch of a daemon does ten ttls apart, an acquisition does at once.
            assertThatThrownBy(() -> dcs.acquire(seen, Opening.within(5)))
                    .isInstanceOf(DcsException.Misconfigured.class);
            String before = record(etcd);
            refusesToRenew(dcs, seen);
            assertThat(record(etcd)).isEqualTo(before);
            gone(etcd, "/service/batman/leader");
            assertThat(dcs.renew(seen, LeaderUpdate.NONE, Opening.within(5)).isApplied()).isTrue();
        }
    }

    private static void refusesToRenew(Dcs dcs, Snapshot seen) {
        assertThatThrownBy(() -> dcs.renew(seen, LeaderUpdate.NONE, Opening.within(5)))
                .isInstanceOf(DcsException.Misconfigured.class)
                .hasMessageContaining("uses etcd v2")
                .hasMessageContaining("cannot be the leader");
    }

    /** The leader record with its lease and revisions. */
    private static String record(EtcdCluster etcd) {
        String json = etcd.ctl("get", "/service/batman/leader", "--write-out=json");
        return json.substring(json.indexOf("\"kvs\""));
    }

    private static void gone(EtcdCluster etcd, String key)
            throws IOException, InterruptedException {
        HttpRequest delete =
                HttpRequest.newBuilder(URI.create(etcd.url(0) + "/v2/keys" + key)).DELETE().build();
        HttpResponse<String> answer =
                HttpClient.newHttpClient().send(delete, HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).isEqualTo(200);
    }

    private static void old(EtcdCluster etcd, String key) throws IOException, InterruptedException {
        HttpRequest put =
                HttpRequest.newBuilder(URI.create(etcd.url(0) + "/v2/keys" + key))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .PUT(HttpRequest.BodyPublishers.ofString("value=x"))
                        .build();
        HttpResponse<String> answer =
                HttpClient.newHttpClient().send(put, HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).isEqualTo(201);
    }
}
