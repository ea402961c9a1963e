package io.matriarch.engine.config.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.YamlText;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Valid, unusual and wrong values of a setting mean what they meant in commit 41ff4aca. The
 * record's header explains its cells.
 */
class RecordedValuesTest {
    private static final Path RECORD =
            Path.of("src/test/resources/io/matriarch/engine/config/load/recorded-values.txt");

    private static final String MEMBER =
            """
            scope: demo
            name: node1
            etcd3: {host: h}
            restapi: {listen: 'h:8008'}
            postgresql: {listen: 'h:5432', data_dir: /data, pgpass: /pgpass}
            poolers: {hosts: pooler}
            restore: {tool: barman}
            bootstrap: {dcs: {ttl: 30}}
            """;

    /** These components hold the input as it is written. */
    private static final Set<String> UNPARSED = Set.of("document", "postgresqlSection", "dcs");

    private static final Map<String, String> UNCHANGED = values(load(Map.of()));

    static Stream<String> rows() throws IOException {
        return table().stream().skip(1);
    }

    private static List<String> table() throws IOException {
        return Files.readAllLines(RECORD).stream().filter(line -> !line.startsWith("#")).toList();
    }

    @ParameterizedTest
    @MethodSource("rows")
    void eachValueHasItsRecordedMeaning(String recorded) throws IOException {
        assertThat(row(recorded.split(" \\| ")[0], table().get(0))).isEqualTo(recorded);
    }

    static String row(String path, String header) {
        return Stream.of(header.split(" \\| "))
                .skip(1)
                .map(value -> cell(path, YamlText.parse("value", value).value()))
                .collect(Collectors.joining(" | ", path + " | ", ""));
    }

    private static String cell(String path, Object value) {
        List<String> keys = List.of(path.split("\\."));
        Map<String, Object> change = Map.of(keys.get(keys.size() - 1), value);
        for (int i = keys.size() - 2; i >= 0; i--) {
            change = Map.of(keys.get(i), change);
        }
        boolean invalid =
                ConfigLoader.check(Optional.empty(), file(change), PlugIns.NONE).problems().stream()
                        .anyMatch(problem -> problem.grade() == Problem.Grade.ERROR);
        return (invalid ? "!" : "") + outcome(change, keys.get(keys.size() - 1));
    }

    private static String outcome(Map<String, Object> change, String key) {
        try {
            Map<String, String> values = values(load(change));
            values.entrySet().removeAll(UNCHANGED.entrySet());
            return values.isEmpty()
                    ? "="
                    : values.values().stream().distinct().sorted().collect(Collectors.joining(" "));
        } catch (ConfigException e) {
            assertThat(e).hasMessageContaining(key);
            return "X";
        }
    }

    private static Map<String, String> file(Map<String, Object> change) {
        Map<String, Object> member = Json.keyed((Map<?, ?>) YamlText.parse("base", MEMBER).value());
        return ConfigLoader.inline(Json.spaced(DynamicConfig.patch(member, change)));
    }

    private static EffectiveConfig load(Map<String, Object> change) {
        LocalConfig local = ConfigLoader.load(Optional.empty(), file(change), false).config();
        Map<String, Object> dynamic = local.bootstrap().orElseThrow().dcs();
        return EffectiveConfig.atStartup(local, Map.of("pause", false)).next(local, dynamic);
    }

    private static Map<String, String> values(EffectiveConfig config) {
        Map<String, String> values = new TreeMap<>();
        collect("", config, values);
        return values;
    }

    private static void collect(String path, Object value, Map<String, String> values) {
        if (value instanceof Optional<?> optional) {
            collect(path, optional.isPresent() ? optional.get() : "none", values);
        } else if (value instanceof Map<?, ?> map) {
            map.forEach((key, inner) -> collect(path + "." + key, inner, values));
        } else if (value instanceof Record) {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                if (!UNPARSED.contains(component.getName())) {
                    collect(path + "." + component.getName(), get(component, value), values);
                }
            }
        } else {
            values.put(path, value.toString().replaceAll("OptionalInt\\[(.*)]", "$1"));
        }
    }

    private static Object get(RecordComponent component, Object record) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
