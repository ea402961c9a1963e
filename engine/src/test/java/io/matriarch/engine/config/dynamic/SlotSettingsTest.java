package io.matriarch.engine.config.dynamic;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.SlotSettings;
import io.matriarch.engine.model.SlotSettings.Decoding;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotSettingsTest {
    private static final Decoding DECODING = new Decoding("db", "pgoutput");

    private static SlotSettings of(String json) {
        return SlotSettings.of(Json.object(json));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {}                                                      | true  | true
                    {"name":"s"}                                            | true  | true
                    {"name":"other"}                                        | false | false
                    {"type":"logical"}                                      | true  | false
                    {"type":"physical"}                                     | false | true
                    {"database":"db"}                                       | true  | false
                    {"plugin":"pgoutput"}                                   | true  | false
                    {"plugin":"wal2json","name":"s"}                        | false | false
                    {"name":"s","type":"logical","database":"db","plugin":"pgoutput"} | true | false
                    """)
    void aSlotIsIgnoredByAnyOfItsAttributes(String description, boolean logical, boolean physical) {
        SlotSettings settings = of("{\"ignore_slots\":[7," + description + "]}");
        assertThat(settings.ignores("s", Optional.of(DECODING))).isEqualTo(logical);
        assertThat(settings.ignores("s", Optional.empty())).isEqualTo(physical);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {"Big":null}                         | slots.Big must have a name of lower-case
                    {"s":{"type":"logical"}}             | slots.s is logical and needs both
                    {"s":{"type":"odd"}}                 | slots.s must have the type physical or
                    {"s":{"cluster_type":"replica"}}     | slots.s must have the cluster_type
                    """)
    void whatCannotBeMadeIsToldAndLeftOut(String slots, String sentence) {
        String json = "{\"slots\":" + slots.replaceFirst("}$", ",\"good\":{}}") + "}";
        assertThat(of(json).permanent()).containsOnlyKeys("good");
        assertThat(DynamicConfig.settings(Json.object(json)).warnings())
                .singleElement()
                .asString()
                .startsWith(sentence);
    }

    @ParameterizedTest
    @CsvSource({
        "null, 1073741824",
        "0, 0",
        "5000000000, 5000000000",
        "'\"16MB\"', 16777216",
        "'\"2 GB\"', 2147483648",
        "'\"999999999999999TB\"', 9223370937343148032",
    })
    void aLimitIsBytesOrASize(String json, long bytes) {
        assertThat(of("{\"maximum_lag_on_slot\":" + json + "}").maximumLag()).isEqualTo(bytes);
    }

    @Test
    void aLimitThatIsNoneIsTold() {
        assertThat(of("{\"maximum_lag_on_slot\":\"much\"}").problems())
                .containsExactly(
                        "maximum_lag_on_slot must be bytes or a size such as 10GB, but is much;"
                                + " 1GB is used instead");
    }

    @Test
    void aSlotIsLogicalIfItSaysWhatToDecode() {
        SlotSettings settings =
                of(
                        "{\"permanent_slots\":{\"a\":{\"database\":\"db\",\"plugin\":\"pgoutput\"},"
                                + "\"b\":null,\"c\":{\"cluster_type\":\"standby\"}}}");
        assertThat(settings.permanent().get("a").decoding()).contains(DECODING);
        assertThat(settings.permanent().get("a").belongsTo(true)).isFalse();
        assertThat(settings.permanent().get("b").decoding()).isEmpty();
        assertThat(settings.permanent().get("b").belongsTo(true)).isTrue();
        assertThat(settings.permanent().get("c").belongsTo(true)).isTrue();
        assertThat(settings.permanent().get("c").belongsTo(false)).isFalse();
    }
}
