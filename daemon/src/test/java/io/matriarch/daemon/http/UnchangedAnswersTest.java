package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.rest.RequestTarget;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An answer is written once, and anew as soon as what it tells has changed. */
class UnchangedAnswersTest {
    private static final Request REQUEST =
            new Request(
                    "GET",
                    RequestTarget.of("/primary", ""),
                    Optional.empty(),
                    Optional.empty(),
                    InetAddress.getLoopbackAddress(),
                    false);

    private final StoreThreads threads = new StoreThreads();
    private volatile boolean failsafe;
    private Api api;

    @BeforeEach
    void open() throws IOException {
        api = new Api().threeMembers();
    }

    @AfterEach
    void close() {
        threads.close();
        api.close();
    }

    private static String body(CompletionStage<Response> answer) {
        return answer.toCompletableFuture().join().body();
    }

    @Test
    void theStatusIsWrittenOnceForEachReport() {
        MemberReport report = api.member.report();
        api.member.report = Optional.of(report);
        Freshness fresh = age -> CompletableFuture.completedFuture(api.member.report());
        StatusEndpoints status = new StatusEndpoints(api.member, fresh, () -> 0, () -> failsafe);
        String first = body(status.health(REQUEST));
        assertThat(body(status.health(REQUEST))).isSameAs(first);
        assertThat(body(status.status(REQUEST))).isSameAs(first);

        failsafe = true;
        assertThat(body(status.health(REQUEST))).contains("\"failsafe_mode_is_active\": true");
        failsafe = false;
        assertThat(body(status.health(REQUEST))).isEqualTo(first);

        api.seen().put("leader", "").seen();
        api.member.report = Optional.empty();
        assertThat(body(status.health(REQUEST))).contains("\"cluster_unlocked\": true");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "leader | pg2 | \"name\": \"pg2\", \"role\": \"leader\"",
                "members/pg3 | {\"state\":\"stopped\"} | \"role\": \"replica\", \"state\":"
                        + " \"stopped\"",
                "members/pg4 | {\"state\":\"running\"} | \"name\": \"pg4\"",
                "config | {\"pause\":true} | \"pause\": true",
                "failover | {\"leader\":\"pg1\",\"scheduled_at\":\"2100-01-01T00:00:00+00:00\"} |"
                        + " scheduled_switchover",
                "status | {\"optime\":9000000000,\"slots\":{\"x\":1}} | \"wal_held_by_slots\":"
                        + " {\"x\":",
                "sync | {\"leader\":\"pg1\",\"sync_standby\":\"pg2\"} | \"role\": \"sync_standby\""
            })
    void theClusterIsWrittenAnewWithEachChange(String key, String text, String shown) {
        api.put("config", "{\"synchronous_mode\":true,\"maximum_lag_on_slot\":1000}");
        ClusterEndpoints cluster =
                new ClusterEndpoints(api.member, api.store, (a, b) -> List.of(), threads);
        String first = body(cluster.cluster(REQUEST));
        assertThat(first).doesNotContain(shown);
        assertThat(body(cluster.cluster(REQUEST))).isSameAs(first);
        api.put(key, text);
        assertThat(body(cluster.cluster(REQUEST))).contains(shown);
    }

    /** Also where the store does not tell a member of what it has written itself. */
    @Test
    void manyQuestionsAboutTheClusterAreFewReadingsAndShowWhatThisMemberWrote() {
        api.store.changed();
        api.storeCalls.set(0);
        long start = System.nanoTime();
        for (int i = 0; i < 20; i++) {
            assertThat(api.call("GET", "/cluster")).startsWith("200 ").doesNotContain("\"pause\"");
        }
        // A reading is reused for 100 ms, so a slow machine needs more of them.
        long expired = Duration.ofNanos(System.nanoTime() - start).toMillis() / 100;
        assertThat((long) api.storeCalls.get())
                .as("readings for 20 answers")
                .isLessThanOrEqualTo(2 + expired);
        for (boolean pause : List.of(true, false, true, false)) {
            assertThat(api.call("PATCH", "/config", "{\"pause\": " + pause + "}"))
                    .startsWith("200 ");
            assertThat(api.call("GET", "/cluster").contains("\"pause\": true")).isEqualTo(pause);
        }
    }

    /** What a store that fell silent said before is no answer, but for a moment. */
    @Test
    void aSilentStoreIsNotAnsweredFor() {
        ClusterEndpoints cluster =
                new ClusterEndpoints(api.member, api.store, (a, b) -> List.of(), threads);
        assertThat(body(cluster.cluster(REQUEST))).startsWith("{\"members\"");
        api.memory.setAllGates(io.matriarch.conformance.memory.MemoryGate.State.SILENT);
        api.budget = Duration.ofMillis(100);
        api.store.changed();
        assertThat(body(cluster.cluster(REQUEST))).startsWith("DCS request failed: ");
    }
}
