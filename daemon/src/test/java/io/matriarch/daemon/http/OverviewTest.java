package io.matriarch.daemon.http;

import static io.matriarch.daemon.Waits.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.memory.MemoryGate;
import io.matriarch.daemon.overview.Overview;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The data of the status page, served by the leader pg1. Time passes only between polls. */
class OverviewTest {
    private static final Instant START = Instant.parse("2026-12-01T10:00:00Z");
    private static final String STREAMING =
            "{'state': 'running', 'role': 'replica', 'replication_state': 'streaming',"
                    + " 'timeline': 2, 'xlog': {'received_location': 900, 'replayed_location': 700},"
                    + " 'matriarch': {}, 'replication': [%s]}";
    private static final String PROMOTION =
            "{'changes': [{'at': '2026-12-01T09:00:00+00:00', 'member': 'pg2', 'from': 'replica',"
                    + " 'to': 'primary', 'timeline': 2, 'outage_at_least': 1, 'outage_at_most': 2}]}";

    private volatile long nanos;
    private volatile String ownStatus =
            "{'state': 'running', 'role': 'primary', 'xlog': {'location': 1000}, 'timeline': 2,"
                    + " 'replication': [{'application_name': 'pg2'}],"
                    + " 'matriarch': {'lease_seconds_left': 24.5}}";
    private Api api;
    private StubMember pg2;
    private StubMember pg3;
    private Overview overview;

    private final class TestClock extends Clock {
        @Override
        public Instant instant() {
            return START.plusNanos(nanos);
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return Clock.fixed(instant(), zone);
        }
    }

    /** The first request of a JVM can take longer than the two seconds that a member gets. */
    @BeforeAll
    static void warmUpTheClient() throws Exception {
        try (StubMember stub = new StubMember("pg2")) {
            Api.MEMBER_CLIENT.get(stub.url(), "/patroni", LIMIT);
        }
    }

    @BeforeEach
    void open() throws IOException {
        api = new Api().put("leader", "pg1").put("status", "{\"optime\": 800}");
        pg2 = new StubMember("pg2");
        pg3 = new StubMember("pg3");
        pg2.status = STREAMING.formatted("");
        pg3.status = STREAMING.formatted("");
        pg2.join(api, Map.of());
        pg3.join(api, Map.of("replicatefrom", "pg2"));
        overview = new Overview(api.member, () -> Api.MEMBER_CLIENT, () -> nanos, new TestClock());
    }

    @AfterEach
    void close() {
        pg2.close();
        pg3.close();
        api.close();
    }

    @Test
    void lagAndLeaseComeFromTheLeaderItself() throws Exception {
        JsonNode page = poll();

        assertThat(page.get("lease").toString())
                .isEqualTo("{\"holder\":\"pg1\",\"ttl\":30,\"seconds_left\":24.5}");
        assertThat(member(page, "pg2").get("replay_lag").asLong()).isEqualTo(300);
        assertThat(member(page, "pg2").get("timeline").asInt()).isEqualTo(2);
        assertThat(member(page, "pg1").has("upstream")).isFalse();
    }

    @Test
    void theUpstreamIsTheMemberThatSendsTheWal() throws Exception {
        pg2.status = STREAMING.formatted("{'application_name': 'pg3'}");
        assertThat(poll().findValuesAsString("upstream")).containsExactly("pg1", "pg2");

        pg2.status = STREAMING.formatted("");
        ownStatus = ownStatus.replace("'pg2'}", "'pg2'}, {'application_name': 'pg3'}");
        assertThat(poll().findValuesAsString("upstream")).containsExactly("pg1", "pg1");
    }

    @Test
    void aStandbyClusterHasASourceAndNoSynchronousStandby() throws Exception {
        api.put("sync", "{\"leader\": \"pg1\", \"sync_standby\": \"pg2\"}").seen();
        api.member.settings = DynamicConfig.settings(Map.of("synchronous_mode", true)).settings();
        assertThat(poll().findParents("synchronous"))
                .map(m -> m.get("name").asString())
                .containsExactly("pg2");

        Map<String, Object> config =
                Map.of("synchronous_mode", true, "standby_cluster", Map.of("host", "dc1"));
        api.member.settings = DynamicConfig.settings(config).settings();
        JsonNode page = poll();
        assertThat(page.get("standby_of").asString()).isEqualTo("postgres://dc1:5432");
        assertThat(page.findParents("synchronous")).isEmpty();
    }

    @Test
    void fiftyClientsShareOneRequestPerMemberAndSendNoneToTheDcs() {
        api.memory.setAllGates(MemoryGate.State.REFUSING);
        api.storeCalls.set(0);

        List<CompletableFuture<String>> clients = Stream.generate(this::request).limit(25).toList();
        assertThat(clients.stream().map(CompletableFuture::join).distinct()).hasSize(1);
        Stream.generate(this::request).limit(25).forEach(CompletableFuture::join);

        assertThat(pg2.requests).containsExactly("/patroni", "/explain");
        assertThat(api.call("GET", "/overview")).startsWith("200").contains("streaming");
        assertThat(api.storeCalls).hasValue(0);
    }

    @Test
    void aJournalIsFetchedRarelyButRightAfterARoleChange() throws Exception {
        for (int i = 0; i < 40; i++) {
            poll();
        }
        assertThat(Collections.frequency(pg2.requests, "/explain")).isLessThan(10);

        pg2.status = "{'state': 'running', 'role': 'primary', 'matriarch': {}}";
        assertThat(poll().get("changes")).isEmpty();
        pg2.journal = PROMOTION;
        assertThat(poll().at("/changes/0/outage_at_most").asInt()).isEqualTo(2);
    }

    @Test
    void aLostMemberAndItsRoleChangesStayVisible() throws Exception {
        pg2.journal = PROMOTION;
        poll();
        api.memory.delete(Api.SCOPE, "members/pg2");
        api.seen();
        pg2.requests.clear();

        JsonNode page = poll();
        assertThat(member(page, "pg2").get("state").asString()).isEqualTo("lost");
        assertThat(member(page, "pg3").get("upstream").asString()).isEqualTo("pg1");
        assertThat(pg2.requests).as("its address may belong to another host now").isEmpty();

        nanos += Duration.ofMinutes(30).toNanos();
        page = poll();
        assertThat(page.findValuesAsString("name")).containsExactly("pg1", "pg3");
        assertThat(page.at("/changes/0/member").asString()).isEqualTo("pg2");
    }

    @Test
    void aMemberThatWasLostBeforeThePageWasOpenedIsShownUntilItReturns() throws Exception {
        overview.observe(api.member.report());
        api.memory.delete(Api.SCOPE, "members/pg2");
        api.seen();
        assertThat(member(poll(), "pg2").get("state").asString()).isEqualTo("lost");

        pg2.join(api, Map.of());
        assertThat(member(poll(), "pg2").get("state").asString()).isEqualTo("streaming");
    }

    @Test
    void theTimelineHistorySuppliesPromotionsThatNoJournalHas() throws Exception {
        pg2.journal = PROMOTION;
        pg3.status = "{'state': 'running', 'role': 'replica'}";
        String history =
                "[[1, 5, 'x', '2026-12-01T09:00:01+00:00', 'pg2'],"
                        + " [2, 9, 'x', '2026-12-01T09:30:00+00:00', 'pg3'], [3, 12, 'x']]";
        api.put("history", history.replace('\'', '"')).seen();

        JsonNode page = poll();
        assertThat(page.get("changes").findValuesAsString("member")).containsExactly("pg2", "pg3");
        assertThat(member(page, "pg3").get("runs_patroni").asBoolean()).isTrue();
        assertThat(pg3.requests).containsExactly("/patroni");
    }

    @Test
    void aMemberWithoutAUsableResponseIsUnreachable() throws Exception {
        pg3.journal = "{'changes': [1, null, {'at': 'never'}]}";
        for (String status :
                List.of("<html>", "[]", "{}", "{'state': 'running', 'patroni': {'name': 'pg9'}}")) {
            pg2.status = status;
            assertThat(poll().findValuesAsString("state"))
                    .as(status)
                    .containsExactly("running", "unreachable", "streaming");
        }
        pg2.status = "{'state': 'running', 'xlog': 5, 'timeline': 'x', 'replication': [null]}";
        assertThat(member(poll(), "pg2").get("state").asString()).isEqualTo("running");

        pg2.hangs = true;
        assertThat(member(poll(), "pg2").get("state").asString()).isEqualTo("unreachable");
    }

    /** Requests the overview two seconds later, as the page does. */
    private JsonNode poll() throws Exception {
        nanos += Duration.ofSeconds(2).toNanos();
        overview.observe(api.member.report());
        return new ObjectMapper().readTree(request().get());
    }

    private CompletableFuture<String> request() {
        return overview.json(() -> CompletableFuture.completedFuture(ownStatus.replace('\'', '"')))
                .toCompletableFuture();
    }

    private static JsonNode member(JsonNode page, String name) {
        return page.get("members").findParents("name").stream()
                .filter(member -> member.get("name").asString().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
