package io.matriarch.hostfaults;

import io.matriarch.faults.Network;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A build of Matriarch with the defaults of a generated cluster. */
final class MatriarchOnRaft implements HaSoftware {
    private static final String LOG = "raft-transfer.log";

    /** In seconds, if it is not that of a generated cluster. */
    static final Optional<Integer> LEASE = Optional.ofNullable(Integer.getInteger("cells.lease"));

    private final FaultyHosts hosts;
    private final Path home;
    private final boolean copied;
    private Process transfers;

    MatriarchOnRaft(FaultyHosts hosts, Path distribution) throws IOException {
        this.hosts = hosts;
        this.home = hosts.scratch().readable(distribution);
        this.copied = !home.equals(distribution);
    }

    @Override
    public Duration lease() {
        return Duration.ofSeconds(LEASE.orElse(10));
    }

    @Override
    public String raftDirectory() {
        return "raft";
    }

    @Override
    public Path generator() {
        return home;
    }

    @Override
    public List<String> generatorOptions(String commonSettings) throws IOException {
        String raft =
                "raft: {data_dir: %s/%s}\n".formatted(GeneratedCluster.HOST_DISK, raftDirectory());
        String lease = LEASE.map("bootstrap: {dcs: {short_ttl: %d}}\n"::formatted).orElse("");
        Path settings =
                hosts.scratch().write("settings.yml", commonSettings + raft + lease, "rw-------");
        return List.of("--settings", settings.toString());
    }

    /** A copy would create its CDS archives in the background, during the first cells. */
    @Override
    public Map<String, List<String>> services(String host, Path configuration) {
        String archive = "MATRIARCH_ARCHIVE=" + (copied ? "no" : "");
        String launcher = home.resolve("bin/matriarch").toString();
        return Map.of(
                Services.DAEMON,
                List.of("env", archive, launcher, "run", configuration.toString()));
    }

    @Override
    public Optional<String> moveRaftLeader(String host) throws IOException {
        return Optional.of(request(host)).filter(text -> !text.equals(RaftLeaderTransfer.DONE));
    }

    @Override
    public Optional<Duration> timeWithoutRaftLeader(Action action)
            throws IOException, InterruptedException {
        String response = request(RaftLeaderTransfer.WATCH);
        if (!response.equals(RaftLeaderTransfer.DONE)) {
            throw new IOException("could not watch the Raft leader: " + response);
        }
        action.run();
        String result = request(RaftLeaderTransfer.END_WATCH);
        try {
            return Optional.of(Duration.parse(result));
        } catch (DateTimeParseException e) {
            throw new IOException("could not watch the Raft leader: " + result, e);
        }
    }

    private String request(String line) throws IOException {
        if (transfers == null) {
            transfers = startTransfers();
        }
        BufferedWriter requests = transfers.outputWriter(StandardCharsets.UTF_8);
        requests.write(line + "\n");
        requests.flush();
        String response = transfers.inputReader(StandardCharsets.UTF_8).readLine();
        if (response == null) {
            throw new IOException("the Raft client has exited: " + hosts.scratch().tail(LOG, 20));
        }
        return response;
    }

    /** One process serves all cells, because its start takes seconds. It ends with the network. */
    private Process startTransfers() throws IOException {
        List<String> command =
                Network.javaCommand(
                        RaftLeaderTransfer.class,
                        List.of(GeneratedCluster.directory(hosts).toString()));
        return new ProcessBuilder(hosts.network().on(Network.HUB, command))
                .redirectError(hosts.scratch().file(LOG).toFile())
                .start();
    }
}
