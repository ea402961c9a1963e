package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Placement;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.port.MemberOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which dynamic configuration is in force. */
class ConfigurationTest {
    private static final Map<String, Object> FOUNDED_WITH = Map.of("ttl", 40);

    static MemberOptions options(Map<String, Object> document) {
        return new MemberOptions(
                "a",
                "demo",
                "postgres://a:5432/postgres",
                "http://a:8008/patroni",
                Optional.empty(),
                Tags.NONE,
                Optional.of(FOUNDED_WITH),
                false,
                false,
                false,
                false,
                List.of(),
                Map.of(),
                Placement.NONE);
    }

    /** It is what a leader writes into a store that was rebuilt meanwhile. */
    @Test
    void whatAnEarlierProcessHadComesBeforeWhatTheClusterWasFoundedWith() {
        Map<String, Object> remembered = Map.of("pause", true, "ttl", 60);
        Configuration kept =
                new Configuration(
                        ConfigurationTest::options, new HeldStore(), ttl -> {}, remembered);
        assertThat(kept.settings().pause()).isTrue();
        assertThat(kept.settings().document()).isEqualTo(remembered);
        assertThat(
                        new Configuration(
                                        ConfigurationTest::options,
                                        new HeldStore(),
                                        ttl -> {},
                                        Map.of())
                                .settings()
                                .ttl())
                .hasSeconds(40);
    }

    @Test
    void theDcsClientStartsWithTheSavedTtl() {
        Map<String, Object> saved = Map.of("ttl", 60);
        HeldStore dcs = new HeldStore();
        Configuration configuration =
                new Configuration(ConfigurationTest::options, dcs, ttl -> {}, saved);

        configuration.see(saved);
        assertThat(dcs.pending()).isZero();
        configuration.see(FOUNDED_WITH);
        assertThat(dcs.pending()).isOne();
    }

    @Test
    void anInvalidSavedConfigurationIsIgnored() {
        Configuration configuration =
                new Configuration(
                        ConfigurationTest::options,
                        new HeldStore(),
                        ttl -> {},
                        Map.of("ttl", "soon"));

        assertThat(configuration.settings().ttl()).hasSeconds(40);
    }
}
