package io.matriarch.engine.config.dynamic;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.load.ConfigLoader;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NewClusterConfigTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {}                                                              | {}                                                 | true   |
                    {synchronous_mode: null}                                        | {}                                                 | true   |
                    {synchronous_mode: quorum}                                      | {}                                                 | quorum |
                    {standby_cluster: {host: other}}                                | {}                                                 | true   |
                    {synchronous_mode: false}                                       | {}                                                 | false  | true
                    {synchronous_mode: 'off'}                                       | {}                                                 | off    | true
                    {synchronous_mode: false, check_timeline: false}                | {}                                                 | false  | false
                    {postgresql: {parameters: {synchronous_standby_names: '*'}}}    | {}                                                 |        | true
                    {postgresql: {parameters_primary: {synchronous_standby_names: b}}} | {}                                              |        | true
                    {}                                                              | {Synchronous_Standby_Names: 'ANY 1 (b, c)'}        |        | true
                    {}                                                              | {synchronous_standby_names: ''}                    | true   |
                    {synchronous_mode: true}                                        | {synchronous_standby_names: b}                     | true   |
                    """)
    void aNewClusterIsSynchronousUnlessItsFileSaysOtherwise(
            String dcs, String parameters, String mode, Boolean checkTimeline) {
        String yaml =
                """
                name: a
                scope: demo
                restapi: {listen: '127.0.0.1:8008'}
                etcd3: {host: '127.0.0.1:2379'}
                bootstrap: {dcs: %s}
                postgresql: {listen: '127.0.0.1:5432', data_dir: /data, parameters: %s}
                """
                        .formatted(dcs, parameters);

        Map<String, Object> first =
                NewClusterConfig.of(
                                ConfigLoader.load(
                                                Optional.empty(), ConfigLoader.inline(yaml), false)
                                        .config())
                        .orElseThrow();

        assertThat(Optional.ofNullable(first.get("synchronous_mode")).map(Object::toString))
                .isEqualTo(Optional.ofNullable(mode));
        assertThat(first.get("check_timeline")).isEqualTo(checkTimeline);
    }
}
