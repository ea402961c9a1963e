package io.matriarch.benchmark.backup;

import io.matriarch.lab.Account;
import io.matriarch.lab.Binaries;
import io.matriarch.lab.LabException;
import io.matriarch.lab.Scratch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Runs programs in a scratch directory, as a user that PostgreSQL accepts. */
final class Programs implements AutoCloseable {
    private final Account account = Account.choose();
    private final Path postgres = Binaries.find().postgres();
    private final Scratch scratch = Scratch.create(account);
    private final List<Process> servers = new CopyOnWriteArrayList<>();

    Programs() throws LabException, IOException {}

    Scratch scratch() {
        return scratch;
    }

    /** Runs a shell command to its end, and returns its output. */
    String run(String format, Object... arguments)
            throws LabException, IOException, InterruptedException {
        String command = format.formatted(arguments);
        Process process = builder(command).start();
        String output =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.waitFor() != 0) {
            throw new LabException("\"%s\" has failed: %s".formatted(command, output));
        }
        return output;
    }

    /** Starts a program that runs until it is destroyed, or until this object is closed. */
    Process start(String log, String format, Object... arguments) throws IOException {
        Process server =
                builder("exec " + format.formatted(arguments))
                        .redirectOutput(scratch.file(log).toFile())
                        .start();
        servers.add(server);
        return server;
    }

    private ProcessBuilder builder(String command) {
        ProcessBuilder builder =
                new ProcessBuilder(account.command(List.of("sh", "-ec", command)))
                        .directory(scratch.directory().toFile())
                        .redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment()
                .merge("PATH", postgres.toString(), (path, first) -> first + ":" + path);
        builder.environment().put("PGHOST", scratch.directory().toString());
        builder.environment().put("HOME", scratch.directory().toString());
        return builder;
    }

    @Override
    public synchronized void close() throws IOException {
        for (Process server : new ArrayList<>(servers)) {
            server.descendants().forEach(ProcessHandle::destroyForcibly);
            server.destroyForcibly().onExit().join();
        }
        if (Files.exists(scratch.directory())) {
            scratch.remove();
        }
    }
}
