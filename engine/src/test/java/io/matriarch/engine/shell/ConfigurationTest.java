package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.port.StorePort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConfigurationTest {
    private static final Map<String, Object> WRONG_TYPE =
            Map.of("postgresql", Map.of("callbacks", "none"));

    private final HeldStore dcs = new HeldStore();

    /** A member's file with more keys in its section postgresql. */
    static LocalConfig local(String postgresql) {
        return local(postgresql, "bootstrap: {dcs: {ttl: 40}}");
    }

    private static LocalConfig local(String postgresql, String more) {
        String yaml =
                """
                name: a
                scope: demo
                restapi: {listen: 'a:8008'}
                etcd3: {host: 'dcs:2379'}
                postgresql: {listen: 'a:5432', data_dir: /data, %s}
                """
                        .formatted(postgresql);
        return ConfigLoader.load(Optional.empty(), ConfigLoader.inline(yaml + more), false)
                .config();
    }

    static Configuration start(LocalConfig local, Map<String, Object> saved, StorePort dcs) {
        return new Configuration(
                EffectiveConfig.atStartup(local, saved), () -> false, dcs, ttl -> {});
    }

    /** A leader writes it into a DCS that was rebuilt meanwhile. */
    @Test
    void theSavedConfigurationComesBeforeThatOfTheBootstrap() {
        Map<String, Object> saved = Map.of("pause", true, "ttl", 60);
        assertThat(start(local(""), saved, dcs).settings().document()).isEqualTo(saved);
        assertThat(start(local(""), Map.of(), dcs).settings().ttl()).hasSeconds(40);
    }

    @Test
    void withoutALastValidConfigurationOnlyTheInvalidValuesAreLeftOut() {
        Map<String, Object> invalid =
                Map.of(
                        "loop_wait",
                        "soon",
                        "pause",
                        true,
                        "postgresql",
                        Map.of(
                                "callbacks",
                                "none",
                                "parameters",
                                Map.of("archive_mode", "on", "auto_explain", Map.of("a", 1)),
                                "pg_hba",
                                List.of("host all all all reject")));
        Configuration fromDcs = start(local(""), Map.of(), dcs);
        fromDcs.setDynamic(invalid);
        assertThat(fromDcs.error()).isPresent();
        for (Configuration configuration : List.of(fromDcs, start(local(""), invalid, dcs))) {
            assertThat(configuration.settings().pause()).isTrue();
            assertThat(configuration.current().postgresql().parameters())
                    .containsEntry("archive_mode", "on");
            assertThat(configuration.current().postgresql().pgHba())
                    .containsExactly("host all all all reject");
        }
    }

    @Test
    void aMemberJoinsDespiteAnInvalidSectionInItsBootstrap() {
        Configuration configuration =
                start(
                        local("", "bootstrap: {dcs: {postgresql: {callbacks: none}}}"),
                        Map.of(),
                        dcs);
        configuration.setDynamic(Map.of("ttl", 50));
        assertThat(configuration.settings().ttl()).hasSeconds(50);
    }

    @Test
    void theDcsClientStartsWithTheSavedTtl() {
        Map<String, Object> saved = Map.of("ttl", 60);
        Configuration configuration = start(local(""), saved, dcs);
        configuration.setDynamic(saved);
        assertThat(dcs.pending()).isZero();
        configuration.setDynamic(Map.of("ttl", 40));
        assertThat(dcs.pending()).isOne();
    }

    @Test
    void onlyAChangeIsMerged() {
        Configuration configuration = start(local(""), Map.of(), dcs);
        configuration.setDynamic(Map.of("ttl", 50));
        EffectiveConfig first = configuration.current();
        configuration.setDynamic(new HashMap<>(Map.of("ttl", 50)));
        assertThat(configuration.current()).isSameAs(first);

        configuration.setLocal(local("parameters: {work_mem: 9MB}"));
        assertThat(configuration.current().number()).isEqualTo(first.number() + 1);
        assertThat(configuration.current().postgresql().parameters())
                .containsEntry("work_mem", "9MB");
        assertThat(configuration.settings().ttl()).hasSeconds(50);
    }

    @Test
    void anInvalidDynamicConfigurationIsReportedAndDoesNotBlockAReload() {
        Configuration configuration = start(local(""), Map.of("ttl", 50), dcs);
        configuration.setDynamic(WRONG_TYPE);
        configuration.setLocal(local("use_pg_rewind: true"));
        assertThat(configuration.error()).get().asString().contains("callbacks");
        assertThat(configuration.settings().ttl()).hasSeconds(50);
        assertThat(configuration.options().usePgRewind()).isTrue();

        configuration.setDynamic(Map.of("ttl", 60));
        assertThat(configuration.error()).isEmpty();
    }

    @Test
    void aFileThatOverridesTheInvalidValueMakesTheRestTakeEffect() {
        Configuration configuration = start(local(""), Map.of("ttl", 50), dcs);
        configuration.setDynamic(WRONG_TYPE);
        configuration.setLocal(local("callbacks: {on_stop: own}"));
        assertThat(configuration.error()).isEmpty();
        assertThat(configuration.settings().document()).isEqualTo(WRONG_TYPE);

        configuration.setLocal(local(""));
        assertThat(configuration.error()).isPresent();
        assertThat(configuration.current().postgresql().callbacks()).containsValue("own");
    }

    @Test
    void aRequiredWatchdogIsCheckedAgainstTheLeaseInEffect() {
        String more =
                "watchdog: {mode: require, device: /dev/none}\nbootstrap: {dcs: {short_ttl: 4}}";
        Configuration configuration = start(local("", more), Map.of(), dcs);
        assertThat(configuration.options().unkept())
                .containsExactly(
                        "watchdog.mode: required (a lease of 4 s is too short for a safety_margin of 5 s)");
        configuration.setDynamic(Map.of("ttl", 30));
        assertThat(configuration.options().unkept())
                .containsExactly(
                        "watchdog.mode: required (/dev/none does not exist or is not writable)");
    }
}
