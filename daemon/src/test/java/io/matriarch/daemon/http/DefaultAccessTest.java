package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Tags;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A REST API without a password, client certificates or an allowlist. */
class DefaultAccessTest {
    private static final String STRANGER = "198.51.100.9";
    private static final String FAILSAFE =
            "{\"name\": \"pg2\", \"slots\": {\"pg1\": 5}, \"lease_ms\": 100}";

    private final Api.Settings settings = new Api.Settings();

    private Api cluster() throws IOException {
        Api api = new Api(settings.config()).threeMembers();
        api.member.settings = DynamicConfig.settings(Map.of("failsafe_mode", true)).settings();
        return api.put(
                        "members/pg2",
                        """
                        {"api_url": "http://198.51.100.2:8008/patroni",
                         "conn_url": "postgres://[2001:db8::2]:5432/postgres",
                         "matriarch_raft_address": "203.0.113.2:2222"}""")
                .seen();
    }

    @Test
    void everyProtectedRouteRefusesAStrangerAndNamesTheSettings() throws IOException {
        try (Api api = cluster()) {
            List<String> routes =
                    api.server.routes().names().stream()
                            .filter(name -> name.matches("(POST|PUT|PATCH|DELETE) .*"))
                            .toList();
            assertThat(routes).contains("PATCH config", "POST failsafe");
            for (String route : routes) {
                String[] parts = route.split(" ");
                assertThat(api.callFrom(STRANGER, parts[0], "/" + parts[1], FAILSAFE))
                        .as(route)
                        .startsWith("403 Access is denied: " + STRANGER)
                        .contains("restapi.authentication", "restapi.allowlist");
            }
            assertThat(api.member.asked).isEmpty();
            for (String path : List.of("/primary", "/metrics", "/ui", "/cluster", "/config")) {
                assertThat(api.callFrom(STRANGER, "GET", path, "")).startsWith("200 ");
            }
        }
    }

    @Test
    void admitsLoopbackAndEachPublishedAddressOfAMember() throws IOException {
        try (Api api = cluster()) {
            for (String address :
                    List.of("127.0.0.6", "::1", "198.51.100.2", "2001:db8::2", "203.0.113.2")) {
                assertThat(api.callFrom(address, "POST", "/reload", "")).startsWith("202 ");
            }
        }
    }

    @Test
    void anAllowlistOfAllAddressesGivesPatronisBehavior() throws IOException {
        settings.allowlist = List.of("0.0.0.0/0", "::/0");
        try (Api api = cluster()) {
            assertThat(api.callFrom(STRANGER, "POST", "/reload", "")).startsWith("202 ");
            assertThat(api.callFrom("2001:db8::9", "POST", "/reload", "")).startsWith("202 ");
        }
    }

    @Test
    void withAPasswordTheAddressDoesNotMatter() throws IOException {
        settings.username = Optional.of("admin");
        try (Api api = cluster()) {
            assertThat(api.callFrom(STRANGER, "POST", "/reload", "")).startsWith("401 ");
        }
    }

    @Test
    void acknowledgesALeaderWhoseMemberKeyHasExpired() throws IOException {
        try (Api api = cluster()) {
            api.memory.delete(Api.SCOPE, "members/pg2");
            api.put("failsafe", "{\"pg2\": \"http://198.51.100.2:8008/patroni\"}").seen();
            assertThat(api.callFrom("198.51.100.2", "POST", "/failsafe", FAILSAFE))
                    .isEqualTo("200 Accepted");
            assertThat(api.member.asked).containsExactly("failsafe pg2 {pg1=0/5}");
        }
    }

    @Test
    void acknowledgesALeaderBehindNatOnlyIfItIsThePrimaryAndIgnoresItsSlots() throws IOException {
        try (Api api = cluster()) {
            api.peer = Optional.empty();
            assertThat(api.callFrom(STRANGER, "POST", "/failsafe", FAILSAFE)).startsWith("403 ");
            api.peer = Optional.of(new PeerStatus(true, true, Lsn.ZERO, 1, Tags.NONE, false));
            assertThat(api.callFrom(STRANGER, "POST", "/failsafe", "{\"name\": \"pg9\"}"))
                    .startsWith("403 ");
            assertThat(api.callFrom(STRANGER, "POST", "/failsafe", FAILSAFE))
                    .isEqualTo("200 Accepted");
            assertThat(api.member.asked).containsExactly("failsafe pg2 {}");
        }
    }
}
