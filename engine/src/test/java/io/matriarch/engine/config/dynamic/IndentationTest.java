package io.matriarch.engine.config.dynamic;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.value.YamlText;
import io.matriarch.engine.model.SlotSettings;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A dynamic configuration in which some lines are indented one level too little or too much. */
class IndentationTest {
    private static Map<String, Object> document(String yaml) {
        return Json.keyed((Map<?, ?>) YamlText.parse("test", yaml).value());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    slots: {dwh: , type: physical}                     | dwh | slots.type is an attribute
                    slots: {dwh: , database: shop, plugin: pgoutput}   |     | slots.plugin is an attribute
                    slots: {dwh: , database: shop, plugin: pgoutput}   |     | slots.dwh is empty
                    slots: {dwh: , ttl: 30}                            | dwh | slots.ttl must be empty or a mapping
                    slots: {failsafe_mode: false}                      |     | slots.failsafe_mode must be empty
                    slots: {ignore_slots: [{name: a}]}                 |     | slots.ignore_slots must be empty
                    slots: {postgresql: {use_slots: true}}             |     | slots.postgresql looks like
                    slots: {standby_cluster: {host: a}}                |     | slots.standby_cluster looks like
                    slots: {slots: {dwh: {type: physical}}}            |     | slots.slots looks like
                    slots: {dwh: {type: physical, b: {type: physical}}} | dwh | slots.dwh.b is not an attribute
                    slots: [{dwh: {type: physical}}]                   |     | slots must be a mapping
                    {slots: , dwh: {type: physical}}                   |     | dwh: unknown key
                    postgresql: {slots: {dwh: }}                       |     | postgresql.slots: unknown key; it belongs one level further out
                    ignore_slots: {name: a}                            |     | ignore_slots must be a list
                    ignore_slots: [a]                                  |     | ignore_slots[0] must be a mapping
                    ignore_slots: [{a: {type: logical}}]               |     | matches every slot
                    {standby_cluster: , host: a}                       |     | host: unknown key; it belongs under standby_cluster
                    standby_cluster: {host: a, ttl: 30}                |     | standby_cluster.ttl: unknown key; it belongs one level further out
                    parameters: {work_mem: 8MB}                        |     | parameters: unknown key; it belongs under postgresql
                    postgresql: {parameters: , max_connections: 50}    |     | postgresql.max_connections: unknown key; it belongs under parameters
                    postgresql: {parameters: {use_pg_rewind: true}}    |     | parameters.use_pg_rewind: unknown key; it belongs one level further out
                    """)
    void theMistakeIsNamedAndCreatesNoSlot(String yaml, String slot, String warning) {
        Map<String, Object> document = document(yaml);
        assertThat(SlotSettings.of(document).permanent().keySet())
                .containsExactlyElementsOf(Optional.ofNullable(slot).stream().toList());
        assertThat(ConfigChange.warnings(document)).anyMatch(text -> text.contains(warning));
    }

    @Test
    void aLogicalSlotThatLostItsAttributesIsKeptAndASlotNamedAfterOneIsNot() {
        SlotSettings slots =
                SlotSettings.of(document("slots: {dwh: , database: shop, plugin: pgoutput}"));
        assertThat(slots.ignores("dwh", Optional.of(new SlotSettings.Decoding("shop", "pgoutput"))))
                .isTrue();
        assertThat(slots.ignores("plugin", Optional.empty())).isFalse();
    }

    @Test
    void emptyEntriesAndSlotsWithUnusualNamesAreValid() {
        Map<String, Object> document =
                document("slots: {a: , b: {}, c: '', type: , postgresql: {type: physical}}");
        assertThat(SlotSettings.of(document).permanent())
                .containsOnlyKeys("a", "b", "c", "type", "postgresql");
        assertThat(ConfigChange.warnings(document)).isEmpty();
    }
}
