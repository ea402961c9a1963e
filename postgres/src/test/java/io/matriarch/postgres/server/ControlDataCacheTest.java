package io.matriarch.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.ControlData;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real")
@Tag("version-dependent")
class ControlDataCacheTest {
    @TempDir Path base;

    @Test
    void aPlannedStopKnowsTheControlDataWithoutRunningTheToolAfterwards() throws Exception {
        try (Node node = new Node(base, "a")) {
            Path outputs = node.home.resolve("outputs");
            Path wrapper = node.home.resolve("controldata");
            Files.writeString(
                    wrapper,
                    "#!/bin/sh\n'%s/pg_controldata' \"$@\" | tee -a '%s'\n"
                            .formatted(Node.binaries(), outputs));
            Files.setPosixFilePermissions(wrapper, PosixFilePermissions.fromString("rwxr-xr-x"));
            node.programs =
                    Map.of("pg_controldata", Node.binaries().relativize(wrapper).toString());
            node.reopen();
            node.bootstrap();
            Files.deleteIfExists(outputs);

            node.mustRun(new PostgresAction.Stop(StopMode.FAST, true, Optional.empty(), "stop"));
            ControlData withoutTool = node.observe().control().orElseThrow();
            assertThat(outputs).content().contains("in production").doesNotContain("shut down");

            node.reopen();
            assertThat(node.observe().control()).contains(withoutTool);
            assertThat(outputs).content().contains("shut down");
        }
    }
}
