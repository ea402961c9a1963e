package io.matriarch.daemon.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.RoleChange;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What the open routes show to a client without the password. */
class MaskingTest {
    private static final String SECRET = "s3cr3t";
    private static final Map<String, String> LOGIN =
            Map.of(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString("admin:pw".getBytes(UTF_8)));
    private static final String CONFIG =
            """
            {"ttl": 30, "synchronous_mode": "quorum",
             "slots": {"token_feed": {"type": "logical", "database": "app", "plugin": "pgoutput"}},
             "standby_cluster": {"host": "10.0.0.9", "restore_command": "fetch s3cr3t"},
             "restore_test": {"error": "s3cr3t", "failures": 1},
             "maintenance_run": {"procedure": "restore", "error": "s3cr3t", "data": {"a": "s3cr3t"}},
             "postgresql": {
               "parameters": {"work_mem": "8MB", "password_encryption": "md5", "ext.level": "5s",
                              "archive_command": "push s3cr3t", "ext.api_key": "s3cr3t"},
               "parameters_replica": {"primary_conninfo": "host=s3cr3t"},
               "recovery_conf": {"restore_command": "fetch s3cr3t"},
               "pg_hba": ["local all all peer", "host all all ::0/0 ldap ldapbindpasswd=s3cr3t"],
               "callbacks": {"on_start": "notify s3cr3t"}, "pre_promote": "fence s3cr3t",
               "create_replica_methods": ["own"], "own": {"command": "s3cr3t", "key": "s3cr3t"}}}""";

    private static Api cluster(boolean password) throws IOException {
        Api.Settings settings = new Api.Settings();
        settings.username = Optional.of("admin").filter(any -> password);
        settings.password = Optional.of("pw").filter(any -> password);
        Api api = new Api(settings.config()).threeMembers().put("config", CONFIG);
        api.put(
                        "members/pg2",
                        """
                        {"conn_url": "postgres://rep:s3cr3t@127.0.0.1:5432/postgres",
                         "pending_restart_reason": {"ext.key": {"old_value": "", "new_value": "s3cr3t"}}}""")
                .seen();
        api.member.problems =
                List.of(
                        problem("archiver_failing", "push " + SECRET),
                        problem("replica_lagging", "17 MB"));
        api.member.insight.explanation =
                CompletableFuture.completedFuture(explanation(api.member.problems));
        api.member.insight.changes =
                List.of(
                        change("stopped", "found 2 commits", "tables " + SECRET),
                        change("replica", "clone will be retried: " + SECRET));
        return api;
    }

    private static Explanation explanation(List<Problem> problems) {
        return new Explanation(
                "demo",
                "pg1",
                Optional.empty(),
                true,
                false,
                problems,
                Optional.empty(),
                List.of(),
                new Explanation.Succession(
                        List.of(), OptionalLong.empty(), Duration.ZERO, "no member"),
                Optional.empty(),
                "pg1 stops",
                Optional.empty(),
                List.of());
    }

    private static Problem problem(String code, String evidence) {
        return new Problem(
                code,
                Problem.Severity.WARNING,
                Optional.of("pg1"),
                Instant.EPOCH,
                "summary",
                evidence,
                "remedy",
                Optional.empty());
    }

    private static RoleChange change(String to, String... lines) {
        List<RoleChange.Step> steps =
                List.of(lines).stream().map(it -> new RoleChange.Step(Instant.EPOCH, it)).toList();
        return new RoleChange(
                Instant.EPOCH,
                "pg1",
                "stopped",
                to,
                0,
                String.join("; ", lines),
                steps,
                0,
                Optional.empty(),
                1,
                Lsn.ZERO,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty());
    }

    @Test
    void noOpenRouteShowsASecretWithoutThePassword() throws IOException {
        try (Api api = cluster(true)) {
            for (String route : api.server.routes().names()) {
                if (route.startsWith("GET ")) {
                    assertThat(api.call("GET", "/" + route.substring(4)))
                            .as(route)
                            .doesNotContain(SECRET);
                }
            }
            for (String path :
                    List.of(
                            "/primary",
                            "/patroni",
                            "/config",
                            "/config?retained=true",
                            "/snapshot",
                            "/cluster",
                            "/problems",
                            "/explain",
                            "/explain?history",
                            "/overview")) {
                assertThat(api.send("GET", path, null, LOGIN).body()).as(path).contains(SECRET);
                assertThat(api.call("GET", path))
                        .as(path)
                        .startsWith("200 ")
                        .doesNotContain(SECRET);
            }
            Map<String, String> wrong = Map.of("Authorization", "Basic eDp5");
            assertThat(api.send("GET", "/config", null, wrong).body()).doesNotContain(SECRET);
        }
    }

    @Test
    void theRestOfADocumentIsShown() throws IOException {
        try (Api api = cluster(true)) {
            assertThat(api.call("GET", "/config"))
                    .contains("\"archive_command\": \"<hidden>\"", "\"ttl\": 30", "\"quorum\"")
                    .contains("\"8MB\"", "\"md5\"", "\"5s\"", "\"10.0.0.9\"", "\"pgoutput\"")
                    .contains("[\"local all all peer\", \"<hidden>\"]", "[\"own\"]", "\"restore\"");
            assertThat(api.call("GET", "/problems"))
                    .contains("archiver_failing", "\"evidence\": \"<hidden>\"", "17 MB", "remedy");
            assertThat(api.call("GET", "/explain?history"))
                    .contains("found 2 commits", "clone will be retried: <hidden>");
        }
    }

    @Test
    void withoutCredentialsOnlyMembersAndLoopbackSeeCommands() throws IOException {
        try (Api api = cluster(false)) {
            assertThat(api.call("GET", "/config")).contains(SECRET);
            assertThat(api.callFrom("198.51.100.9", "GET", "/config", ""))
                    .startsWith("200 ")
                    .doesNotContain(SECRET);
        }
    }

    @Test
    void anEditedMaskedDocumentKeepsTheStoredValues() throws IOException {
        try (Api api = cluster(true)) {
            String masked = api.send("GET", "/config", null, Map.of()).body();
            for (Map.Entry<String, String> edit : Map.of("PUT", "9MB", "PATCH", "7MB").entrySet()) {
                String body = masked.replace("8MB", edit.getValue());
                assertThat(api.send("POST", "/config-check", body, LOGIN).statusCode())
                        .isEqualTo(200);
                assertThat(api.send(edit.getKey(), "/config", body, LOGIN).statusCode())
                        .isEqualTo(200);
                assertThat(api.store.read().config())
                        .contains(Json.object(CONFIG.replace("8MB", edit.getValue())));
            }
        }
    }

    @Test
    void aMaskWithoutAStoredValueIsRefusedEvenWithForce() throws IOException {
        try (Api api = cluster(true)) {
            String masked = api.send("GET", "/config", null, Map.of()).body();
            for (String method : List.of("PUT", "PATCH")) {
                for (String body :
                        List.of(
                                masked.replace("all all peer", "all all trust"),
                                masked.replace("archive_command", "archive_library"))) {
                    HttpResponse<String> response =
                            api.send(method, "/config?force=true", body, LOGIN);
                    assertThat(response.statusCode()).isEqualTo(422);
                    assertThat(response.body()).contains("postgresql.p", "credentials");
                }
            }
            assertThat(api.store.read().config()).contains(Json.object(CONFIG));
        }
    }
}
