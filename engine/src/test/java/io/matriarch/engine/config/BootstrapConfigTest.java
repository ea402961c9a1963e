package io.matriarch.engine.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.load.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What follows a custom method, as people write it. */
class BootstrapConfigTest {
    private static final String MEMBER =
            """
            scope: demo
            name: a
            restapi: {listen: '127.0.0.1:8008'}
            etcd3: {hosts: 'h:2379'}
            postgresql: {listen: '127.0.0.1:5432', data_dir: /data}
            bootstrap: {method: pitr, pitr: {%s}}
            """;

    @TempDir private Path directory;

    private BootstrapConfig read(String method) throws IOException {
        Path file = Files.writeString(directory.resolve("a.yml"), MEMBER.formatted(method));
        ConfigLoader.Loaded loaded = ConfigLoader.load(Optional.of(file), Map.of(), true);
        assertThat(loaded.warnings()).isEmpty();
        return loaded.config().bootstrap().orElseThrow();
    }

    @Test
    void theRecoverySettingsArriveAsPostgresReadsThem() throws IOException {
        BootstrapConfig config =
                read(
                        "command: x, recovery_conf: {recovery_target_time: 2026-01-31 10:00:00,"
                                + " recovery_target_inclusive: false, recovery_target_xid: 7,"
                                + " restore_command: cp /a/%f %p, recovery_target: }");

        assertThat(config.custom()).isTrue();
        assertThat(config.keepsRecovery()).isEmpty();
        assertThat(config.recoveryConf())
                .containsExactly(
                        Map.entry("recovery_target_time", "2026-01-31 10:00:00"),
                        Map.entry("recovery_target_inclusive", "off"),
                        Map.entry("recovery_target_xid", "7"),
                        Map.entry("restore_command", "cp /a/%f %p"));
    }

    @Test
    void aListIsReadLikeTheOptionsOfInitdbAndTextIsNoSetting() throws IOException {
        BootstrapConfig list =
                read("command: x, recovery_conf: [restore_command: y, recovery_target_xid: 7]");

        assertThat(list.recoveryConf())
                .containsExactly(
                        Map.entry("restore_command", "y"), Map.entry("recovery_target_xid", "7"));
        assertThat(list.recoveryUnreadable()).isFalse();
        assertThat(read("command: x, recovery_conf: restore_command=y").recoveryUnreadable())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "'yes', true", "enabled, true", "'off', false", "'', false"})
    void aYesIsWrittenInManyWays(String written, boolean kept) throws IOException {
        String method = "command: x, keep_existing_recovery_conf: '" + written + "'";

        assertThat(read(method).keepsRecovery()).contains(kept);
    }

    @Test
    void aMethodWithoutACommandIsInitdb() throws IOException {
        BootstrapConfig config = read("recovery_conf: {restore_command: x}");

        assertThat(config.custom()).isFalse();
        assertThat(config.recoveryConf()).isEmpty();
    }
}
