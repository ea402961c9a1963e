package io.matriarch.postgres.conf;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.OtherSite;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.archive.WalCommand;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreCommandTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    000000010000000000000003 | test '%p "100%%' = "a \\"100"% # comment | 0
                    000000010000000000000003 | exit 42                                  | 42
                    000000010000000000000003 | ./missing-program %f                     | 127
                    000000010000000000000003 | kill -TERM $$                            | 143
                    00000002.history         | true                                     | 1
                    """)
    void onlyHistoryFilesGetAnotherExitStatus(String file, String command, int status)
            throws Exception {
        String line = WalCommand.fill(RestoreCommand.forStandby(command), "a", file);

        assertThat(new ProcessBuilder("/bin/sh", "-c", line).start().waitFor()).isEqualTo(status);
    }

    @Test
    @Tag("real")
    void onlyAPrimaryClusterWithACommandIsRestricted(@TempDir Path base) throws Exception {
        try (Node node = new Node(base, "a")) {
            assertThat(RestoreCommand.restricted(node.config())).isEmpty();
            node.recoveryConf = Map.of("restore_command", " ");
            assertThat(RestoreCommand.restricted(node.config())).isEmpty();

            node.recoveryConf = Map.of("restore_command", RestoreCommand.forStandby("cp %f %p"));
            assertThat(RestoreCommand.restricted(node.config())).contains("cp %f %p");

            node.site = OtherSite.of(Map.of("standby_cluster", Map.of("host", "127.0.0.1")));
            assertThat(RestoreCommand.restricted(node.config())).isEmpty();
        }
    }
}
