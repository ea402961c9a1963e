package io.matriarch.engine.config.dynamic;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.OtherSite;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The section that makes a cluster follow another one. */
class StandbyClusterTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {"host":"a","port":5433}                  | postgres://a:5433
                    {"host":"a, b"}                           | postgres://a:5432,b:5432
                    {"host":["a","::1"],"port":"5432,5433"}   | postgres://a:5432,[::1]:5433
                    {"port":"5433"}                           | postgres://localhost:5433
                    {"restore_command":"cp"}                  | ``
                    """)
    void namesWhoIsFollowed(String section, String url) {
        Map<String, Object> document = Map.of("standby_cluster", Json.object(section));
        assertThat(OtherSite.of(document).map(OtherSite::url)).contains(url == null ? "" : url);
        assertThat(DynamicConfig.settings(document).warnings()).isEmpty();
        assertThat(ConfigChange.refusal(Map.of(), document)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {"host":"a:5432"}              | standby_cluster.host: "a:5432" is not a valid host name
                    {"host":"10.0.0.1:5432"}       | standby_cluster.host: "10.0.0.1:5432" is not a valid host name
                    {"host":"a b"}                 | standby_cluster.host: "a b" is not a valid host name
                    {"host":"*"}                   | standby_cluster.host: "*" is not a valid host name
                    {"host":"a,b,c","port":"1,2"}  | standby_cluster.port has 2 ports for 3 hosts
                    {"host":"a","port":"pg"}       | standby_cluster.port: "pg" is not a valid port
                    """)
    void whatNobodyCouldFindIsRefusedAndStillNoPlaceForWrites(String section, String sentence) {
        Map<String, Object> document = Map.of("standby_cluster", Json.object(section));
        assertThat(ConfigChange.refusal(Map.of(), document).orElseThrow()).startsWith(sentence);
        assertThat(ConfigChange.refusal(document, document)).as("stood before").isEmpty();
        assertThat(DynamicConfig.settings(document).settings().otherSite()).isPresent();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {"host":""}
                    {"host":null,"primary_slot_name":"s"}
                    """)
    void withoutAWayToTheOtherOneTheClusterFollowsNobody(String section) {
        Map<String, Object> document = Map.of("standby_cluster", Json.object(section));
        assertThat(OtherSite.of(document)).isEmpty();
        assertThat(ConfigChange.refusal(Map.of(), document)).isEmpty();
        assertThat(DynamicConfig.settings(document).warnings())
                .singleElement()
                .asString()
                .startsWith("standby_cluster has no host, port or restore_command");
    }

    @Test
    void itsCommandsAndCopiesTakeThePlaceOfTheClustersOwn() {
        Map<String, Object> local =
                Map.of(
                        "listen",
                        "localhost",
                        "data_dir",
                        "/data",
                        "create_replica_methods",
                        List.of("mine"),
                        "recovery_conf",
                        Map.of("restore_command", "mine", "recovery_end_command", "mine"));
        Map<String, Object> document =
                Json.object(
                        "{\"slots\":{\"s\":{\"type\":\"logical\",\"database\":\"d\",\"plugin\":\"p\"}},"
                                + "\"standby_cluster\":{\"host\":\"a\",\"restore_command\":\"theirs\"}}");
        PostgresConfig config = PostgresSettings.effective(local, document);

        assertThat(config.recoveryConf())
                .containsEntry("restore_command", "theirs")
                .containsEntry("recovery_end_command", "mine");
        assertThat(config.createReplicaMethods()).containsExactly("basebackup");
        assertThat(config.parameters()).doesNotContainKey("hot_standby_feedback");
        assertThat(config.site()).isEqualTo(OtherSite.of(document));
    }
}
