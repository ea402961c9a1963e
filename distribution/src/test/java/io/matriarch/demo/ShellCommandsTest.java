package io.matriarch.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShellCommandsTest {
    private static String list(String matriarchctl, Map<String, String> environment) {
        return ShellCommands.list(Path.of(matriarchctl), Path.of("/tmp/ctl.yml"), environment);
    }

    @Test
    void unrelatedVariablesAreKept() {
        assertThat(list("/bin/ctl", Map.of("JAVA_HOME", "/jdk", "MATRIARCH_JAVA_OPTS", "-Xmx1g")))
                .isEqualTo("/bin/ctl -c /tmp/ctl.yml list");
    }

    @Test
    void variablesThatCanNameARealClusterAreRemoved() {
        assertThat(list("/bin/ctl", Map.of("PATRONI_SCOPE", "shop", "DCS_URL", "etcd3://db")))
                .isEqualTo("env -u DCS_URL -u PATRONI_SCOPE /bin/ctl -c /tmp/ctl.yml list");
    }

    @Test
    void aPathIsQuotedForTheShell() {
        assertThat(list("/Ann's projects/ctl", Map.of()))
                .isEqualTo("'/Ann'\\''s projects/ctl' -c /tmp/ctl.yml list");
    }
}
