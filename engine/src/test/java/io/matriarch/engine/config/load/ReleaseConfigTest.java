package io.matriarch.engine.config.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.config.dynamic.ConfigChange;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.config.dynamic.PostgresSettings;
import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.SlotSettings;
import io.matriarch.spi.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** A configuration with which a release has run must give the same results today. */
@ParameterizedClass
@CsvSource({
    "72babd6, OFF, 1",
    "8fb68d3f, ON, 2",
    "defdaa03, ON, 3",
    "602306fa, ON, 4",
    "2509132e, ON, 5",
    "41ff4aca, ON, 6",
    "b2202e93, ON, 7"
})
class ReleaseConfigTest {
    private static final Map<String, String> ENVIRONMENT =
            Map.of(
                    "PATRONI_NAME", "pg2",
                    "PATRONI_RESTAPI_LISTEN", "127.0.0.1:8002",
                    "PATRONI_POSTGRESQL_LISTEN", "127.0.0.1:5002",
                    "PATRONI_POSTGRESQL_DATA_DIR", "/var/tmp/sample/pg2/data",
                    "PATRONI_RAFT_PARTNER_ADDRS", "127.0.0.1:2001");

    private final Path sample;
    private final SynchronousMode mode;
    private final int format;
    private LocalConfig local;
    private Map<String, Object> dynamic;

    ReleaseConfigTest(String release, SynchronousMode mode, int format) {
        this.sample = Path.of("../dev/release-samples", release);
        this.mode = mode;
        this.format = format;
    }

    @BeforeEach
    void load() throws IOException {
        local =
                ConfigLoader.load(Optional.of(sample.resolve("member.yml")), ENVIRONMENT, true)
                        .config();
        dynamic = Json.object(Files.readString(sample.resolve("pg2/data/patroni.dynamic.json")));
    }

    @Test
    void theLocalConfiguration() {
        assertThat(local.name()).isEqualTo("pg2");
        assertThat(local.scope()).isEqualTo(new Scope("/db", "2024"));
        assertThat(local.dcs().list("partner_addrs")).containsExactly("127.0.0.1:2001");
        assertThat(local.watchdog().mode()).isEqualTo(WatchdogConfig.Mode.OFF);
        assertThat(local.log().level()).isEqualTo("INFO");
        assertThat(Json.compact(local.tags().values()))
                .isEqualTo(
                        """
                        {"clonefrom":true,"failover_priority":"2","nofailover":0,"rack":8,"since":"2024-01-02"}""");
        RestApiConfig restapi = local.restapi().orElseThrow();
        assertThat(restapi.apiUrl()).isEqualTo("http://127.0.0.1:8002/patroni");
        assertThat(restapi.username()).contains("operator");
        assertThat(restapi.password()).contains("1234");
        assertThat(restapi.allowlist()).containsExactly("127.0.0.1", "192.0.2.0/24");
        assertThat(restapi.allowlistIncludeMembers()).isTrue();
        assertThat(local.postgresql().orElseThrow().replication().values())
                .isEqualTo(Map.of("username", "replicator", "password", "p:#1"));
    }

    @Test
    void theSiteAndTheRestoreSectionOfFormat4() {
        assertThat(local.site()).isEqualTo(Optional.of("east").filter(site -> format >= 4));
        assertThat(local.restore().flatMap(RestoreConfig::restoreCommand))
                .isEqualTo(
                        Optional.of("cp /var/tmp/sample/archive/%f %p")
                                .filter(command -> format >= 4));
    }

    @Test
    void aBootstrapWouldStoreTheSameDynamicConfiguration() {
        Map<String, Object> first = local.bootstrap().orElseThrow().dcs();
        // The oldest sample turns synchronous mode off in the environment.
        Map<String, Object> patch = Map.of("synchronous_mode", dynamic.get("synchronous_mode"));
        assertThat(Json.compact(DynamicConfig.patch(first, patch)))
                .isEqualTo(Json.compact(dynamic));
    }

    @Test
    void theDynamicConfiguration() {
        assertThat(ConfigChange.refusal(Map.of(), dynamic)).isEmpty();
        assertThat(ConfigChange.warnings(dynamic)).isEmpty();
        Settings settings = DynamicConfig.settings(dynamic).settings();
        assertThat(settings.ttl()).hasSeconds(60);
        assertThat(settings.loopWait()).hasSeconds(2);
        assertThat(settings.retryTimeout()).hasSeconds(20);
        assertThat(settings.maximumLagOnFailover()).isEqualTo(2000);
        assertThat(settings.primaryStartTimeout()).hasSeconds(90);
        assertThat(settings.memberSlotsTtl()).hasHours(2);
        assertThat(settings.failsafeMode()).isTrue();
        assertThat(settings.synchronousMode()).isEqualTo(mode);
    }

    @Test
    void everySlotThatTheReleaseCreatedIsStillCreated() throws IOException {
        SlotSettings settings = SlotSettings.of(dynamic);
        List<String> slots =
                settings.permanent().entrySet().stream()
                        .map(
                                slot ->
                                        slot.getKey()
                                                + (slot.getValue().decoding().isPresent()
                                                        ? " logical"
                                                        : " physical"))
                        .toList();
        assertThat(slots).hasSize(7).containsAll(Files.readAllLines(sample.resolve("slots.txt")));
        assertThat(settings.ignores("foreign", Optional.empty())).isTrue();
    }

    @Test
    void postgresqlGetsTheParametersThatTheReleaseWrote() throws IOException {
        // The omitted parameters come from the state of the member, not from its configuration.
        Map<String, String> written =
                Files.readAllLines(sample.resolve("pg2/data/postgresql.conf")).stream()
                        .filter(line -> line.contains(" = "))
                        .filter(
                                line ->
                                        !line.matches(
                                                "(recovery_|synchronous_standby|\\w+_file ).*"))
                        .map(line -> line.replace("'", "").split(" = ", -1))
                        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        PostgresConfig config = PostgresSettings.effective(local, dynamic);
        assertThat(PostgresParameters.forVersion(config, 15, "2024", Role.PRIMARY))
                .containsAllEntriesOf(written)
                .containsEntry("work_mem", "3MB")
                .doesNotContainKey("temp_buffers");
        assertThat(written).containsEntry("max_connections", "40");
        assertThat(config.usePgRewind()).isTrue();
        assertThat(config.pgHba()).hasSize(3).startsWith("local all all trust");
    }
}
