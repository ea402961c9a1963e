package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.AlteredSettings;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.model.Rehearsal;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A request with {@code dry_run} changes nothing, and a harmful change is reported beforehand. */
class DryRunTest {
    private Api api;

    @BeforeEach
    void open() throws IOException {
        api = new Api().threeMembers();
        Explanation.Prospect successor =
                new Explanation.Prospect(
                        "pg2", true, OptionalLong.of(0), 1, List.of(), Optional.empty());
        api.member.insight.rehearsal.complete(
                new Rehearsal(
                        true, "pg1 would stop", OptionalLong.of(0), "nothing", List.of(successor)));
    }

    @AfterEach
    void close() {
        api.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            POST  | /switchover          | {"leader": "pg1", "dry_run": true}      | would stop
            POST  | /failover            | {"candidate": "pg2", "dry-run": "yes"}  | would stop
            POST  | /reinitialize        | {"dry_run": 1}                          | does not support dry_run
            POST  | /restart?dry_run     | {}                                      | does not support dry_run
            PATCH | /config?dry_run=true | {"ttl": 40}                             | does not support dry_run
            """)
    void changesNothing(String method, String path, String body, String response) {
        ClusterView before = api.store.read();
        assertThat(api.call(method, path, body)).contains(response);
        assertThat(api.store.read().snapshot().entries()).isEqualTo(before.snapshot().entries());
    }

    @Test
    void reportsLoginsThatTheSuccessorRejects() {
        api.checks.rejections =
                List.of(new LoginRejection("pg1", "pg3", "replication", "no entry"));
        assertThat(api.call("POST", "/explain", "{\"leader\": \"pg1\"}")).startsWith("200");
        api.checks.rejections =
                List.of(new LoginRejection("pg1", "pg2", "replication", "no entry"));
        assertThat(api.call("POST", "/explain", "{\"leader\": \"pg1\"}"))
                .startsWith("412")
                .contains("no entry");
        assertThat(api.call("POST", "/explain?failover", "{\"candidate\": \"pg2\"}"))
                .startsWith("200")
                .contains("no entry");
    }

    @Test
    void namesValuesFromAlterSystemThatChange() {
        AlteredSettings leader = new AlteredSettings(Map.of("jit", "off", "work_mem", "64MB"));
        api.checks.settings = Map.of("pg1", leader, "pg3", new AlteredSettings(Map.of()));
        assertThat(api.call("POST", "/explain", "{\"leader\": \"pg1\"}"))
                .as("the successor has not responded")
                .startsWith("200")
                .doesNotContain("ALTER SYSTEM");

        api.checks.settings =
                Map.of(
                        "pg1",
                        leader,
                        "pg2",
                        new AlteredSettings(Map.of("jit", "off", "fsync", "off")));
        assertThat(api.call("POST", "/explain", "{\"leader\": \"pg1\"}"))
                .startsWith("200")
                .contains("from pg1 to pg2: fsync (not set -> off), work_mem (64MB -> not set)");
    }

    @Test
    void refusesARestartThatWouldFail() {
        api.checks.restartError = Optional.of("no library");
        assertThat(api.call("POST", "/restart")).startsWith("503").endsWith("no library");
    }
}
