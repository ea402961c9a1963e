package io.matriarch.engine.config.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.Settings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What is declared is sound, and is what the engine goes by. */
class DeclarationsTest {
    static Iterable<String> sections() {
        return Declarations.sections();
    }

    @ParameterizedTest
    @MethodSource("sections")
    void whatHoldsWithoutAValueIsAllowed(String section) {
        assertThat(Declarations.section(section).values())
                .isNotEmpty()
                .allSatisfy(
                        setting ->
                                assertThat(usual(setting))
                                        .describedAs("%s of %s", setting.key(), section)
                                        .isTrue());
    }

    private static boolean usual(Setting setting) {
        return setting.usual().isEmpty()
                || ValueCheck.objection(setting.type(), setting.usual()).isEmpty();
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
    void aValueIsHeldAgainstItsDeclaration(String path, String value, String objection) {
        assertThat(ValueCheck.objection(Declarations.at(path).orElseThrow().type(), value))
                .isEqualTo(java.util.Optional.ofNullable(objection));
    }
}
