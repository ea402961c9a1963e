package io.matriarch.engine.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.spi.EntryKind;
import java.time.OffsetDateTime;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader pg1, its synchronous standby pg2 and pg3 are in three sites. */
class SiteSwitchoverChecksTest {
    private final Situation cluster = Situation.primary();

    private SwitchoverChecks checks(String site, String candidate) {
        Map.of("pg1", "east", "pg2", "west", "pg3", "north")
                .forEach(
                        (name, own) ->
                                cluster.members.put(
                                        name,
                                        Json.compact(
                                                Map.of("api_url", "http://" + name, "site", own))));
        cluster.entries.put(EntryKind.SYNC, "{\"leader\":\"pg1\",\"sync_standby\":\"pg2\"}");
        Map<String, Object> body = Map.of("leader", "pg1", "site", site, "candidate", candidate);
        return new SwitchoverChecks(
                SwitchoverRequest.of(body, false), cluster.view(), cluster.settings());
    }

    @ParameterizedTest
    @CsvSource({
        "OFF, north, '', pg3",
        "QUORUM, north, '', pg3",
        "ON, west, '', pg2",
        "OFF, south, pg2, pg2"
    })
    void theSiteLimitsTheCandidates(
            SynchronousMode mode, String site, String candidate, String expected) {
        cluster.mode = mode;

        assertThat(checks(site, candidate).verdict(OffsetDateTime.MIN).candidates())
                .extracting(Member::name)
                .containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "OFF, West, can not find members in site West",
        "OFF, east, site east does not have members except leader",
        "ON, north, can not find sync_standby"
    })
    void aSiteWithoutACandidateIsRefused(SynchronousMode mode, String site, String reason) {
        cluster.mode = mode;

        assertThat(checks(site, "").verdict(OffsetDateTime.MIN).refusal())
                .contains(new Reply(412, "switchover is not possible: " + reason));
    }

    @Test
    void aLeaderInAnotherSiteIsReported() {
        SwitchoverChecks checks = checks("west", "");
        cluster.entries.put(EntryKind.LEADER, "pg3");
        cluster.members.compute(
                "pg3",
                (name, key) ->
                        Json.compact(
                                DynamicConfig.patch(
                                        Json.object(key),
                                        Map.of("state", "running", "role", "primary"))));

        assertThat(checks.outcome(cluster.view()))
                .contains(new Reply(200, "Switched over to \"pg3\" instead of \"site west\""));
    }
}
