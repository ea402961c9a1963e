package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** pgbench through one pooler. It retries nothing, so any client error makes it fail. */
public final class PoolerLoad implements AutoCloseable {
    /** In pgbench's log of transactions. */
    private static final int LATENCY_COLUMN = 2;

    private final Lab lab;
    private final String name;
    private final Process process;

    PoolerLoad(Lab lab, int port, String user, String password) throws Exception {
        this.lab = lab;
        this.name = "load-" + System.nanoTime();
        List<String> command = new ArrayList<>(List.of("env", "PGPASSWORD=" + password));
        command.add(lab.binaries().postgres().resolve("pgbench").toString());
        command.addAll(List.of("-h", "127.0.0.1", "-p", Integer.toString(port), "-U", user));
        command.addAll(List.of("-n", "-N", "-c", "4", "-R", "40", "-T", "3600", "--log"));
        command.addAll(List.of("--log-prefix", lab.directory().resolve(name + "-tx").toString()));
        command.add("postgres");
        this.process = lab.startBeside(command, name + ".log");
    }

    /**
     * Ends the run and asserts that no client got an error.
     *
     * @return the highest latency of a transaction, in milliseconds
     */
    public long finish() throws Exception {
        if (process.isAlive()) {
            // This is how pgbench learns that its time is up.
            new ProcessBuilder("kill", "-ALRM", Long.toString(process.pid())).start().waitFor();
        }
        assertThat(process.waitFor(Course.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        String output = Files.readString(lab.directory().resolve(name + ".log"));
        assertThat(process.exitValue()).as(output).isZero();
        assertThat(output).doesNotContain("error", "abort");
        try (Stream<String> lines = Files.lines(transactionLog())) {
            return lines.mapToLong(line -> Long.parseLong(line.split(" ")[LATENCY_COLUMN]))
                            .max()
                            .orElseThrow()
                    / 1000;
        }
    }

    private Path transactionLog() throws IOException {
        try (Stream<Path> files = Files.list(lab.directory())) {
            return files.filter(file -> file.getFileName().toString().startsWith(name + "-tx"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
