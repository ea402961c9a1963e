package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.RetainedConfig;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which configuration replaces a config key that the DCS has lost. */
class RetainedConfigTest {
    private static final String PAUSED = "{\"pause\": true, \"ttl\": 30}";

    private record Members(Map<String, String> documents) implements MemberApi {
        @Override
        public RestResponse send(
                Member member,
                String method,
                String path,
                Optional<Map<String, Object>> body,
                Duration limit) {
            return get(member.name(), path, limit);
        }

        @Override
        public RestResponse get(String member, String path, Duration limit) {
            return new RestResponse(200, documents.get(member));
        }
    }

    private static Optional<RetainedConfig> choose(String first, String second) throws IOException {
        try (CtlRun ctl =
                new CtlRun().member("a", 1, "\"pause\": true").member("b", 2, "\"pause\": true")) {
            ClusterPicture picture = new ClusterPicture("demo", ClusterCodec.view(ctl.snapshot()));
            return RetainedConfig.of(picture, new Members(Map.of("a", first, "b", second)));
        }
    }

    @Test
    void membersThatAgreeGiveTheirConfiguration() throws IOException {
        assertThat(choose(PAUSED, PAUSED).orElseThrow().document()).containsEntry("ttl", 30);
    }

    @Test
    void aMemberThatHasMissedAChangeDoesNotOverwriteIt() {
        assertThatThrownBy(() -> choose(PAUSED, PAUSED.replace("30", "40")))
                .hasMessageContaining("a and b have kept different configurations");
    }
}
