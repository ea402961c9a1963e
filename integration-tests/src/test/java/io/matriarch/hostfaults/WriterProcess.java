package io.matriarch.hostfaults;

import io.matriarch.election.Commit;
import io.matriarch.election.CommitWriter;
import io.matriarch.faults.NetworkCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A process with several {@link CommitWriter}s on one host, and the commits that it reports. */
final class WriterProcess {
    /** The name of a writer whose commits do not wait for a standby, and so may be lost. */
    static final String ASYNCHRONOUS = "async";

    /** A cluster has nine writers. At a higher rate they need more CPU than its daemons. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Process process;
    private final Path output;
    private long bytesRead;

    /**
     * @param writers each as {@code SERVER/NAME}, which must be unique in the life of the cluster
     */
    WriterProcess(FaultyHosts hosts, String host, List<String> writers) throws IOException {
        output = Files.createTempFile(hosts.scratch().directory(), host + "-", ".commits");
        process = hosts.network().start(host, WriterProcess.class, writers, Map.of(), output);
    }

    /** Takes the writers, and prints one line for each commit. */
    public static void main(String[] writers) {
        // The clients must not be the ones that miss a new address.
        Security.setProperty("networkaddress.cache.ttl", "0");
        for (String writer : writers) {
            CommitWriter task =
                    new CommitWriter(
                            writer,
                            serverOf(writer) + ":" + NetworkCluster.POSTGRES,
                            NetworkCluster.PASSWORD,
                            writer.endsWith(ASYNCHRONOUS) ? "-c synchronous_commit=local" : "",
                            PAUSE,
                            commit -> System.out.println(commit.toLine()));
            new Thread(task, writer).start();
        }
    }

    private static String serverOf(String writer) {
        return writer.substring(0, writer.indexOf('/'));
    }

    /** The commits since the last call. The ID of each begins with its writer. */
    List<Commit> readCommits() throws IOException {
        if (!process.isAlive()) {
            throw new IOException("a writer has exited with code " + process.exitValue());
        }
        String text;
        try (InputStream file = Files.newInputStream(output)) {
            file.skipNBytes(bytesRead);
            text = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
        int complete = text.lastIndexOf('\n') + 1;
        bytesRead += complete;
        // The JVM can print notes of its own.
        return text.substring(0, complete)
                .lines()
                .filter(line -> FaultyHosts.NAMES.stream().anyMatch(line::startsWith))
                .map(Commit::parse)
                .map(
                        c ->
                                new Commit(
                                        c.id(),
                                        serverOf(c.member()),
                                        c.timeline(),
                                        c.sent(),
                                        c.acknowledged()))
                .toList();
    }

    void stop() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }
}
