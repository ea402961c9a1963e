package io.matriarch.engine.config.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.declared.Setting.Rule;
import io.matriarch.engine.config.declared.Type.Kind;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.Settings;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The declarations are consistent, and the engine follows them. */
class DeclarationsTest {
    static Iterable<String> sections() {
        return Declarations.sections();
    }

    @ParameterizedTest
    @MethodSource("sections")
    void eachDefaultIsValid(String section) {
        assertThat(Declarations.section(section).values())
                .isNotEmpty()
                .filteredOn(setting -> !setting.defaultValue().isEmpty())
                .allSatisfy(
                        setting ->
                                assertThat(ParsedValue.of(setting, setting.defaultValue()))
                                        .describedAs("%s of %s", setting.key(), section)
                                        .matches(it -> it.usable() && it.error().isEmpty()));
    }

    /** Otherwise one typing error would make all members ignore the whole configuration. */
    @Test
    void aDynamicScalarIsLenientUnlessItIsATimeOfTheLease() {
        Set<Kind> scalars = Set.of(Kind.BOOLEAN, Kind.INTEGER, Kind.TIME, Kind.WORD);
        assertThat(Declarations.section(Declarations.DYNAMIC).values())
                .filteredOn(setting -> scalars.contains(setting.type().kind()))
                .allMatch(setting -> setting.has(Rule.LENIENT) != setting.has(Rule.LEASE));
    }

    @ParameterizedTest
    @CsvSource({
        "site, true,",
        "etcd3.hosts, true,",
        "kubernetes.labels.app, true,",
        "restapi.thread_pool_size, true,",
        "restapi.listen, false,",
        "log.loggers.patroni.api, false,",
        "tags.rack, false,",
        "postgresql.pgpass, true,",
        "postgresql.listen, false, listen_addresses",
        "postgresql.auto_tune, false, shared_buffers",
        "postgresql.parameters, false,",
        "postgresql.parameters.work_mem, false, work_mem",
        "postgresql.parameters.auto_explain.log_analyze, false, auto_explain.log_analyze",
        "bootstrap.dcs.postgresql.pgpass, false,",
        "bootstrap.dcs.postgresql.parameters.work_mem, false,"
    })
    void aDeclarationSaysWhatAChangeNeeds(String path, boolean restart, String parameter) {
        assertThat(Declarations.needsDaemonRestart(path)).isEqualTo(restart);
        assertThat(Declarations.parameter(path)).isEqualTo(Optional.ofNullable(parameter));
    }

    @Test
    void anEmptyDynamicConfigurationMeansTheDefaultsOfTheEngine() {
        assertThat(DynamicConfig.settings(Map.of()).settings()).isEqualTo(Settings.defaults());
    }

    @ParameterizedTest
    @CsvSource({
        "log.file_num, -1, 'didn''t pass validation: Wrong value, allowed: whole number, 0 or more'",
        "log.file_num, x, 'is not an integer, allowed: whole number, 0 or more'",
        "log.mode, 512, 'didn''t pass validation: Wrong value, allowed: whole number from 0 to 511'",
        "log.level, Info,",
        "log.type, xml, 'didn''t pass validation: Wrong value, allowed: one of plain, json'",
        "bootstrap.dcs.synchronous_mode, Quorum,",
        "bootstrap.dcs.synchronous_mode, most, 'is not a boolean, allowed: on or off, or quorum'",
        "bootstrap.dcs.member_slots_ttl, 2h,",
        "bootstrap.dcs.maximum_lag_on_slot, 10GB,",
        "bootstrap.dcs.ttl, 19, 'didn''t pass validation: Wrong value, allowed: whole number, 20 or"
                + " more (s)'",
        "restapi.listen, :8008,",
        "restapi.listen, a b:1, 'didn''t pass validation: contains a wrong value, allowed: host:port'",
        "restapi.allowlist, 'a,b',",
        "postgresql.pg_hba, text, 'is not an array, allowed: list'",
        "watchdog.mode, false,",
        "log.format, '%(mesage)s', 'didn''t pass validation: unknown field mesage, did you mean"
                + " message?, allowed: string or list'"
    })
    void aValueIsValidatedByItsDeclaration(String path, String value, String error) {
        Setting setting = Declarations.at(path).orElseThrow();
        String allowed = ", allowed: " + setting.type().allowed().replace("`", "");
        assertThat(ParsedValue.of(setting, value).error().map(text -> text + allowed))
                .isEqualTo(Optional.ofNullable(error));
    }
}
