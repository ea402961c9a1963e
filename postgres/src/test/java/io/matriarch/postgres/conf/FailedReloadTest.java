package io.matriarch.postgres.conf;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real")
class FailedReloadTest {
    /** Runs each command of the daemon, but fails to send SIGHUP while the file $0 exists. */
    private static final String FAILING_SIGHUP =
            """
            case " $* " in
                *" HUP "*) if [ -e "$0" ]; then echo >>"$0"; exit 1; fi ;;
            esac
            exec "$@"
            """;

    @TempDir Path base;

    @Test
    void aSighupThatCouldNotBeSentIsSentAgain() throws Exception {
        try (Node a = new Node(base, "a")) {
            Path failures = a.home.resolve("failures");
            a.prefix = new ArrayList<>(List.of("sh", "-c", FAILING_SIGHUP, failures.toString()));
            a.prefix.addAll(Node.PREFIX);
            // The guardian would send the signal instead.
            a.guardian = Optional.empty();
            a.reopen();
            a.bootstrap();
            Cluster cluster = new Cluster(a);
            a.parameters.put("work_mem", "7MB");

            Files.createFile(failures);
            eventually()
                    .until(
                            () -> {
                                cluster.apply(a, Map.of());
                                return Files.size(failures) > 0;
                            });
            assertThat(a.sql("SHOW work_mem")).isEqualTo("4MB");

            Files.move(failures, a.home.resolve("past-failures"));
            eventually()
                    .untilAsserted(
                            () -> {
                                cluster.apply(a, Map.of());
                                assertThat(a.sql("SHOW work_mem")).isEqualTo("7MB");
                            });
        }
    }
}
