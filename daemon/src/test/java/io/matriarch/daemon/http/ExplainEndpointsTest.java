package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.memory.MemoryGate;
import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.model.Explanation.Leadership;
import io.matriarch.engine.model.Explanation.Prospect;
import io.matriarch.engine.model.Explanation.Succession;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Reason;
import io.matriarch.engine.model.Rehearsal;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Explanations are told also without the store, and a dry run changes nothing. */
class ExplainEndpointsTest {
    private static final Prospect TAGGED =
            new Prospect(
                    "pg2",
                    false,
                    OptionalLong.of(0),
                    1,
                    List.of(new Reason(Reason.Kind.NOFAILOVER, "no", "it is tagged", "untag it")),
                    Optional.empty());

    private static final String TAGGED_TEXT =
            "{\"name\": \"pg2\", \"eligible\": false, \"first\": false, \"missing_bytes\": 0,"
                    + " \"timeline\": 1, \"reasons\": [\"it is tagged\"], \"remedies\": [\"untag"
                    + " it\"], \"kinds\": [\"nofailover\"]}";

    private static final String PROBLEMS_TEXT =
            """
            "status": "warning", "problems": [{"code": "wal_gone", "severity": "warning", \
            "member": "pg2", "since": "%s", "summary": "what", "evidence": "proof", \
            "remedy": "fix", "command": "matriarchctl reinit demo pg2"}]\
            """
                    .formatted(IsoTime.text(SampleStates.PROBLEM.since().atOffset(ZoneOffset.UTC)));

    private Api api;

    @BeforeEach
    void open() throws IOException {
        api = new Api().threeMembers();
    }

    @AfterEach
    void close() {
        api.close();
    }

    @Test
    void explainsWhileTheStoreIsSilent() {
        api.memory.setAllGates(MemoryGate.State.SILENT);
        api.member.insight.explanation.complete(
                new Explanation(
                        "demo",
                        "pg1",
                        Optional.of(Duration.ofMillis(12_300)),
                        false,
                        false,
                        List.of(SampleStates.PROBLEM),
                        Optional.of(
                                new Leadership(
                                        "pg1",
                                        Optional.of(Instant.parse("2026-11-23T02:26:52Z")),
                                        713,
                                        "the lease is free")),
                        List.of(TAGGED),
                        new Succession(
                                List.of(), OptionalLong.empty(), Duration.ofSeconds(30), "nobody"),
                        Optional.empty(),
                        "pg1 stops",
                        Optional.empty(),
                        List.of()));

        assertThat(api.call("GET", "/explain"))
                .isEqualTo(
                        "200 {\"scope\": \"demo\", \"told_by\": \"pg1\", \"store_answers\": false,"
                                + " \"seconds_old\": 12.3, \"pause\": false, "
                                + PROBLEMS_TEXT
                                + ", \"leader\": {\"name\":"
                                + " \"pg1\", \"since\": \"2026-11-23T02:26:52+00:00\", \"rule\":"
                                + " 713, \"because\": \"the lease is free\"},"
                                + " \"if_leader_is_lost\": {\"successors\": [],"
                                + " \"within_seconds\": 30.0, \"sentence\": \"nobody\"},"
                                + " \"if_store_is_silent\": \"pg1 stops\", \"members\": ["
                                + TAGGED_TEXT
                                + "]}");
        assertThat(api.call("GET", "/problems"))
                .isEqualTo(
                        "200 {\"scope\": \"demo\", \"reported_by\": \"pg1\", "
                                + PROBLEMS_TEXT
                                + "}");
        assertThat(api.call("GET", "/explain?history")).isEqualTo("200 {\"changes\": []}");
    }

    @Test
    void aMemberThatKnowsNothingSaysSo() {
        api.member.insight.explanation =
                CompletableFuture.failedFuture(new IllegalStateException("it has just begun"));
        assertThat(api.call("GET", "/explain")).isEqualTo("503 it has just begun");
    }

    @Test
    void aMemberWhoseDecisionsHangSaysSo() {
        assertThat(api.call("GET", "/explain"))
                .startsWith("503 the HA loop of this member has not responded");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/switchover?dry_run=true",
                "/switchover?dry_run",
                "/switchover?dry-run=1",
                "/explain"
            })
    void aDryRunWritesNothing(String path) {
        api.member.insight.rehearsal.complete(
                new Rehearsal(
                        true, "pg1 would stop", OptionalLong.of(0), "nothing", List.of(TAGGED)));

        assertThat(api.call("POST", path, "{\"leader\": \"pg1\", \"candidate\": \"pg2\"}"))
                .isEqualTo(
                        "200 {\"possible\": true, \"what\": \"pg1 would stop\", \"loss\":"
                                + " \"nothing\", \"bytes_at_risk\": 0, \"members\": ["
                                + TAGGED_TEXT
                                + "]}");
        assertThat(api.member.insight.rehearsed)
                .containsExactly(FailoverRequest.of(Optional.of("pg1"), Optional.of("pg2")));
        assertThat(api.store.read().failoverVersion()).isEmpty();
        assertThat(api.member.asked).isEmpty();
    }

    @Test
    void whatTheRealRequestIsRefusedForComesFirst() {
        assertThat(api.call("POST", "/switchover?dry_run=true", "{\"leader\": \"pg2\"}"))
                .isEqualTo(
                        "412 {\"possible\": false, \"what\": \"leader name does not match\","
                                + " \"loss\": \"nothing, because the request would be refused\","
                                + " \"bytes_at_risk\": 0, \"members\": []}");
        assertThat(api.call("POST", "/failover?dry_run=true", "{\"leader\": \"\"}"))
                .startsWith("400 {\"possible\": false, \"what\": \"Failover could be performed");
        assertThat(api.member.insight.rehearsed).isEmpty();
    }

    @Test
    void onlyANoMeansTheRealThing() {
        api.member.onWake = () -> api.promote("pg2").put("failover", "{}");
        assertThat(api.call("POST", "/switchover?dry_run=false", "{\"leader\": \"pg1\"}"))
                .isEqualTo("200 Successfully switched over to \"pg2\"");
    }
}
