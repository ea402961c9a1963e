package io.matriarch.engine.config.dynamic;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.config.value.YamlText;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member without a last valid configuration leaves out only the invalid dynamic settings. */
class ValidPartTest {
    private static final String MEMBER =
            """
            scope: demo
            name: node1
            etcd3: {host: h}
            restapi: {listen: 'h:8008'}
            postgresql: {listen: 'h:5432', data_dir: /data, bin_dir: /bin, mine: no section}
            """;

    private static Map<String, Object> document(String yaml) {
        return Json.keyed((Map<?, ?>) YamlText.parse("test", yaml).value());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {ttl: soon, loop_wait: soon, pause: true}                 | {pause: true}
                    postgresql: {bin_dir: [overridden], pg_hba: 5}            | postgresql: {bin_dir: [overridden]}
                    postgresql: {callbacks: {on_start: [a], on_stop: b}}      | postgresql: {}
                    postgresql: {parameters: {a.b: {c: d}, jit: off}}         | postgresql: {parameters: {jit: off}}
                    postgresql: {parameters: {restore_command: {a: b}}}       | postgresql: {parameters: {}}
                    postgresql: {create_replica_methods: [wal], wal: 5}       | postgresql: {create_replica_methods: [wal]}
                    postgresql: {create_replica_methods: [mine]}              | postgresql: {}
                    standby_cluster: {host: far, create_replica_methods: mine} | standby_cluster: {host: far}
                    """)
    void theSettingThatCausesAnErrorIsRemoved(String dynamic, String valid) {
        LocalConfig local =
                ConfigLoader.load(Optional.empty(), ConfigLoader.inline(MEMBER), false).config();
        assertThat(EffectiveConfig.validPart(local, document(dynamic))).isEqualTo(document(valid));
    }
}
