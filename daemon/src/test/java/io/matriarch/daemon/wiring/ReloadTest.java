package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.config.dynamic.PostgresSettings;
import io.matriarch.engine.plugin.DcsProviders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file that was edited, as a running daemon takes it. */
class ReloadTest {
    @TempDir Path folder;

    private final Heard heard = new Heard(LocalFile.class);
    private final DcsProviders providers = DcsProviders.find(Optional.empty());
    private Path file;
    private LocalFile local;

    @BeforeEach
    void read() throws IOException {
        file = folder.resolve("node1.yml");
        write("batman", "token: one");
        local = new LocalFile(Optional.of(file), Map.of(), false, providers.plugIns());
        heard.lines();
    }

    @AfterEach
    void close() {
        heard.close();
        providers.close();
    }

    private void write(String scope, String store) throws IOException {
        Files.writeString(
                file,
                String.join(
                        "\n",
                        "scope: " + scope,
                        "name: node1",
                        "restapi: {listen: '127.0.0.1:8008', connect_address: '127.0.0.1:8008'}",
                        SilentProvider.NAME + ": {" + store + "}",
                        "postgresql:",
                        "  listen: 127.0.0.1:5432",
                        "  connect_address: 127.0.0.1:5432",
                        "  data_dir: " + folder.resolve("data"),
                        "  authentication:",
                        "    superuser: {username: postgres, password: zebra}",
                        "    replication: {username: replicator, password: zebra}",
                        "  parameters: {work_mem: 5MB}",
                        ""));
    }

    @Test
    void aChangeOfTheStoreAloneIsAChange() throws IOException {
        local.reload();
        assertThat(heard.lines()).containsExactly("INFO No local configuration items changed.");
        write("batman", "token: two");
        local.reload();
        assertThat(heard.lines()).isEmpty();
        assertThat(local.config().dcs().text("token")).contains("two");
    }

    @Test
    void whatHasNoEffectIsToldAtEachReload() throws IOException {
        write("batman\nthread_pool_size: 9", "token: one");
        local.reload();
        heard.lines();
        local.reload();
        assertThat(heard.lines())
                .anyMatch(line -> line.startsWith("WARN this setting has no effect: thread_pool"));
    }

    /** What the file says of PostgreSQL goes on being merged over the dynamic document. */
    @Test
    void anotherNameWaitsForARestartAndCostsNothingElse() throws IOException {
        write("robin", "token: one");
        local.reload();
        assertThat(local.config().scope().name()).isEqualTo("batman");
        Map<String, Object> parameters = Map.of("work_mem", "9MB", "random_page_cost", "2");
        assertThat(
                        PostgresSettings.effective(
                                        local.config(),
                                        Map.of("postgresql", Map.of("parameters", parameters)))
                                .parameters())
                .containsEntry("work_mem", "5MB")
                .containsEntry("random_page_cost", "2");
    }

    @Test
    void theOperatorsParametersWinOverAutoTune() throws IOException {
        Files.writeString(file, "  auto_tune: true\n", StandardOpenOption.APPEND);
        local.reload();
        Map<String, Object> dynamic =
                Map.of("postgresql", Map.of("parameters", Map.of("Shared_Buffers", "77MB")));
        assertThat(PostgresSettings.effective(local.config(), dynamic).parameters())
                .containsKey("effective_cache_size")
                .extractingFromEntries(
                        it -> it.getKey().equalsIgnoreCase("shared_buffers") ? it.getValue() : "")
                .containsOnly("77MB", "");
    }

    @ParameterizedTest
    @CsvSource({"18, '', 64", "19, '', 128", "19, 'Max_Locks_Per_Transaction: 70', 70"})
    void aBootstrapPublishesTheLockTableSizeWithWhichItStarts(
            String major, String explicit, String expected) throws IOException {
        Files.writeString(
                Files.createDirectory(folder.resolve("data")).resolve("PG_VERSION"), major);
        Files.writeString(
                file,
                "bootstrap: {dcs: {postgresql: {parameters: {" + explicit + "}}}}",
                StandardOpenOption.APPEND);
        local.reload();
        assertThat(EffectiveConfig.atStartup(local.config(), Map.of()).postgresql().parameters())
                .containsEntry("max_locks_per_transaction", expected);
        assertThat(
                        local.config()
                                .bootstrap()
                                .orElseThrow()
                                .dcs()
                                .toString()
                                .contains("=" + expected))
                .isEqualTo(major.equals("19"));
    }

    @Test
    void aDataDirectoryDoesNotMoveUnderItsServer() throws IOException {
        Files.writeString(file, Files.readString(file).replace("/data\n", "/elsewhere\n"));
        local.reload();
        assertThat(local.dataDirectory().toString()).endsWith("/data");
        assertThat(heard.lines())
                .singleElement()
                .asString()
                .contains("postgresql.data_dir cannot change while PostgreSQL runs in ");
    }
}
