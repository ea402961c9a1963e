package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the launchers add to the JVM. They run here in the ASCII locale. */
@Tag("real")
class LaunchersTest {
    private static final String MEMBER =
            """
            scope: demo
            name: node1
            etcd3: {host: '127.0.0.1:2379'}
            restapi: {listen: '127.0.0.1:8008'}
            postgresql:
              listen: 127.0.0.1:5432
              data_dir: /data
              authentication: {superuser: {username: a}, replication: {username: b}}
            tags: {city: Zürich}
            """;

    @TempDir private Path directory;

    @Test
    void theDaemonReadsVariablesAndPathsAndPrintsInUtf8() throws Exception {
        Files.writeString(directory.resolve("node.yml"), MEMBER);
        ToolRun run =
                shell(
                        "mv node.yml nœud.yml; LC_ALL=C PATRONI_NAME=nœud1 matriarch run --validate-config --print nœud.yml; rm nœud.yml");
        assertThat(run.output()).contains("city: Zürich", "name: nœud1");
    }

    @Test
    void matriarchctlReadsArgumentsInUtf8() throws Exception {
        assertThat(shell("matriarchctl list --zürich").output()).contains("--zürich");
    }

    @Test
    void theDaemonExitsWhenItIsOutOfMemory() throws Exception {
        Files.writeString(directory.resolve("node.yml"), "a: [" + "{},".repeat(19_000) + "]");
        // Java 25 does not start if the objects of the CDS archive do not fit into the heap.
        String tinyHeap = "MATRIARCH_ARCHIVE=no MATRIARCH_JAVA_OPTS='-Xms6m -Xmx6m -Xmn1m'";
        ToolRun run = shell(tinyHeap + " matriarch run --validate-config node.yml");
        assertThat(run.output()).contains("Terminating due to java.lang.OutOfMemoryError");
        assertThat(run.code()).isEqualTo(3);
    }

    /** The command goes through a file, because this JVM may not be able to encode it either. */
    private ToolRun shell(String command) throws IOException, InterruptedException {
        Path script = Files.writeString(directory.resolve("command"), "LC_ALL=C " + command);
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder("sh", script.toString())
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        String home = System.getProperty("matriarch.home", "../distribution/target/matriarch");
        Path bin = Path.of(home, "bin").toAbsolutePath();
        builder.environment().merge("PATH", bin.toString(), (path, first) -> first + ":" + path);
        Process process = builder.start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("the command exits").isTrue();
            return new ToolRun(process.exitValue(), Files.readString(output));
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
