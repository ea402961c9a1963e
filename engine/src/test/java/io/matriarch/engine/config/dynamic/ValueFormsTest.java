package io.matriarch.engine.config.dynamic;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.declared.Type.Kind;
import io.matriarch.engine.config.value.YamlText;
import io.matriarch.engine.model.OtherSite;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SlotSettings;
import io.matriarch.engine.model.SlotSettings.Decoding;
import io.matriarch.engine.model.SlotSettings.Permanent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Unusual forms of values that Patroni 4.1 or an earlier release accepts in the config key. */
class ValueFormsTest {
    private static final Permanent PHYSICAL = new Permanent(Optional.empty(), Optional.empty());

    static List<String> emptyValues() {
        return List.of("0", "0.0", "-0.0", "false", "no", "null", "''", "[]", "{}");
    }

    /** Each {@code $} in the text stands for the value. The document takes the way through JSON. */
    private static Map<String, Object> document(String yaml, String value) {
        return Json.object(Json.compact(YamlText.parse("test", yaml.replace("$", value)).value()));
    }

    private static PostgresConfig postgresql(Map<String, Object> document) {
        Map<String, Object> local = Map.of("listen", "localhost", "data_dir", "/data");
        return PostgresSettings.effective(local, document);
    }

    @ParameterizedTest
    @MethodSource("emptyValues")
    void anEmptyEntryIsAPhysicalSlot(String empty) {
        Map<String, Object> document = document("slots: {backup: $, type: $}", empty);
        assertThat(SlotSettings.of(document).permanent())
                .isEqualTo(Map.of("backup", PHYSICAL, "type", PHYSICAL));
        assertThat(SlotSettings.of(document).ignored()).isEmpty();
        assertThat(ConfigChange.warnings(document)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "physical"})
    void anEntryThatOnlyEarlierReleasesAcceptIsAPhysicalSlotWithAWarning(String value) {
        SlotSettings slots = SlotSettings.of(document("slots: {backup: $}", value));
        assertThat(slots.permanent()).isEqualTo(Map.of("backup", PHYSICAL));
        assertThat(slots.problems()).singleElement().asString().contains("Patroni");
    }

    @ParameterizedTest
    @ValueSource(strings = {"wal_log_hints: on", "failover: true", "sub: true, plugin: pgoutput"})
    void aWronglyIndentedTrueIsNoSlot(String entries) {
        assertThat(SlotSettings.of(document("slots: {$}", entries)).permanent()).isEmpty();
    }

    @Test
    void aStandbyClusterCanTurnOffTheDelay() {
        String yaml = "standby_cluster: {host: far, recovery_min_apply_delay: $}";
        assertThat(OtherSite.of(document(yaml, "0")).orElseThrow().applyDelay()).contains("0");
    }

    static Stream<String> switchesAndNumbers() {
        Set<Kind> kinds = Set.of(Kind.BOOLEAN, Kind.INTEGER, Kind.TIME, Kind.SIZE);
        return Stream.of(Declarations.DYNAMIC, Declarations.DYNAMIC + ".postgresql")
                .flatMap(path -> Declarations.section(path).values().stream())
                .filter(setting -> kinds.contains(setting.type().kind()))
                .map(Setting::key);
    }

    @ParameterizedTest
    @MethodSource("switchesAndNumbers")
    void aSettingThatIsIndentedUnderSlotsIsNoSlot(String setting) {
        for (String value : List.of("0", "false", "true")) {
            SlotSettings slots = SlotSettings.of(document("slots: {" + setting + ": $}", value));
            assertThat(slots.permanent()).isEmpty();
            assertThat(slots.problems()).singleElement().asString().contains("wrongly indented");
        }
        assertThat(SlotSettings.of(document("slots: {$: {}}", setting)).permanent())
                .containsOnlyKeys(setting);
    }

    @ParameterizedTest
    @MethodSource("emptyValues")
    void anEmptyAttributeOfASlotIsNotSet(String empty) {
        String yaml = "slots: {a: {database: db, plugin: $}, b: {cluster_type: $}}";
        assertThat(SlotSettings.of(document(yaml, empty)).permanent())
                .isEqualTo(Map.of("a", PHYSICAL, "b", PHYSICAL));
    }

    @ParameterizedTest
    @MethodSource("emptyValues")
    void anEmptySelectorStillProtectsTheSlot(String empty) {
        String yaml = "ignore_slots: [{name: a, type: $, database: $, plugin: $}]";
        SlotSettings slots = SlotSettings.of(document(yaml, empty));
        assertThat(slots.ignores("a", Optional.of(new Decoding("db", "pgoutput")))).isTrue();
        assertThat(slots.ignores("b", Optional.empty())).isFalse();
    }

    @ParameterizedTest
    @MethodSource("emptyValues")
    void emptyValuesMakeNoStandbyCluster(String empty) {
        String yaml = "standby_cluster: {host: $, port: $, restore_command: $}";
        assertThat(OtherSite.of(document(yaml, empty))).isEmpty();
        yaml = "standby_cluster: {host: far, port: $, primary_slot_name: $}";
        OtherSite site = OtherSite.of(document(yaml, empty)).orElseThrow();
        assertThat(site.url()).isEqualTo("postgres://far:5432");
        assertThat(site.slot()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("emptyValues")
    void anEmptySectionListOrCommandIsNotSet(String empty) {
        String yaml =
                """
                postgresql: {parameters: $, parameters_replica: $, recovery_conf: $, callbacks: $,
                  bin_name: $, pg_hba: $, pg_ident: $, create_replica_methods: $, pre_promote: $,
                  before_stop: $, custom_conf: $, use_pg_rewind: $, basebackup: $}
                """;
        PostgresConfig defaults = postgresql(Map.of());
        assertThat(postgresql(document(yaml, empty))).isEqualTo(defaults);
        assertThat(postgresql(document("postgresql: $", empty))).isEqualTo(defaults);
        assertThat(ConfigChange.unusable(document(yaml, empty))).isEmpty();
    }

    @Test
    void theOldNameOfTheCloneMethodsAppliesIfTheNewOneIsEmpty() {
        String yaml = "postgresql: {create_replica_methods: $, create_replica_method: [mine]}";
        assertThat(postgresql(document(yaml, "[]")).createReplicaMethods()).containsExactly("mine");
    }

    @ParameterizedTest
    @ValueSource(strings = {"40", "' 40 '", "40.0", "40.5", "39.6", "'40.4'", "'0x28'", "4e1"})
    void aWholeNumberHasTheFormsThatPostgresqlAccepts(String forty) {
        String yaml =
                """
                {maximum_lag_on_failover: $, maximum_lag_on_syncnode: $, primary_start_timeout: $,
                 synchronous_node_count: $, postgresql: {parameters: {max_connections: $}}}
                """;
        Map<String, Object> document = document(yaml, forty);
        Settings settings = DynamicConfig.settings(document).settings();
        assertThat(settings.maximumLagOnFailover()).isEqualTo(40);
        assertThat(settings.synchronous().maximumLag()).isEqualTo(40);
        assertThat(settings.synchronous().nodeCount()).isEqualTo(40);
        assertThat(settings.primaryStartTimeout()).hasSeconds(40);
        assertThat(postgresql(document).parameters()).containsEntry("max_connections", "40");
        assertThat(ConfigChange.warnings(document)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "false", "''"})
    void anEmptyShortLeaseIsNotSet(String empty) {
        Settings settings = DynamicConfig.settings(document("short_ttl: $", empty)).settings();
        assertThat(settings.ttl()).hasSeconds(30);
    }

    /** All members must agree on the lease, so the fraction is cut off as in Patroni. */
    @ParameterizedTest
    @ValueSource(strings = {"40.9", "'4_0'", "'040'"})
    void theLeaseHasWholeSeconds(String forty) {
        assertThat(DynamicConfig.settings(document("ttl: $", forty)).settings().ttl())
                .hasSeconds(40);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'40.5'", "'0x28'", "4e1", "40s"})
    void aLeaseThatPatroniCannotReadIsRefused(String value) {
        assertThat(ConfigChange.unusable(document("ttl: $", value)))
                .hasValueSatisfying(text -> assertThat(text).startsWith("ttl must be a whole"));
    }
}
