package io.matriarch.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What host.sh reports about a Debian cluster beside a member on port 1. */
class OtherServersTest {
    private static final String HOST =
            """
            scratch=$1 listed="$2 postgres $1/$3 log" own_unit=$4 common_unit=$5
            mkdir "$scratch/main" && touch "$scratch/main/PG_VERSION"
            pg_lsclusters() { echo "15 sample $listed"; }
            systemctl() {
                case $* in
                    "is-enabled postgresql") echo "$common_unit" ;;
                    is-enabled*) echo "$own_unit" ;;
                esac
            }
            fact() { echo "$1: $(cat)"; }
            main "$scratch/etc" other_servers "$scratch/member" 1
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            1 down                  | main    | disabled | enabled  | port_conflict: .*mask --now postgresql@15-sample"
            1 down                  | main    | enabled  | disabled | port_conflict: .*
            2 down                  | member  | disabled | enabled  | obstacle: .*mask postgresql@15-sample"
            2 down                  | main    | disabled | enabled  | ''
            1 down                  | main    | masked   | enabled  | ''
            1 down                  | main    | disabled | disabled | ''
            1 down                  | deleted | disabled | enabled  | ''
            1 down,binaries_missing | main    | disabled | enabled  | ''
            """)
    void reportsOnlyAClusterThatStartsAndCollides(
            String portAndStatus,
            String data,
            String ownUnit,
            String commonUnit,
            String expected,
            @TempDir Path scratch)
            throws Exception {
        String script;
        try (InputStream functions = Ssh.class.getResourceAsStream("host.sh")) {
            script = new String(functions.readAllBytes(), UTF_8) + HOST;
        }
        Path output = scratch.resolve("output");
        Process shell =
                new ProcessBuilder(
                                "sh",
                                "-c",
                                script,
                                "sh",
                                scratch.toString(),
                                portAndStatus,
                                data,
                                ownUnit,
                                commonUnit)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();

        assertThat(shell.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(Files.readString(output)).matches(expected + "\\s*finished: yes\n");
    }
}
