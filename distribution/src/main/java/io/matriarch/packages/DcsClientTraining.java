package io.matriarch.packages;

import io.matriarch.daemon.wiring.StartFailure;
import io.matriarch.daemon.wiring.TrainingRun;
import io.matriarch.engine.plugin.DcsProviders;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The training run for the second CDS archive of matriarchctl, which has the clients of etcd and of
 * embedded Raft. It uses only a temporary directory and its own loopback ports.
 */
final class DcsClientTraining {
    private static final String HOST = "127.0.0.1";
    private static final Scope SCOPE = new Scope("/service", "training");

    /** The run has a low priority, so it is slow on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** A field, because Java unloads the classes of a loader that is no longer reachable. */
    private static final DcsProviders PROVIDERS =
            DcsProviders.find(Optional.of(Path.of(System.getProperty("matriarch.home"))));

    private DcsClientTraining() {}

    /** Exits with 0 if the run succeeded. */
    public static void main(String[] arguments) throws IOException, StartFailure {
        // The threads of a backend would keep the process alive after a failure.
        Thread.currentThread()
                .setUncaughtExceptionHandler(
                        (thread, failure) -> {
                            System.err.println("the training run failed: " + failure);
                            System.exit(1);
                        });
        PROVIDERS.loadAhead();
        TrainingRun.etcdClient(PROVIDERS);
        Path directory = Files.createTempDirectory("matriarchctl-");
        try {
            useRaft(directory);
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
        System.exit(0);
    }

    /** Starts a Raft group of one voter, and uses it as a client. */
    private static void useRaft(Path directory) throws IOException {
        String address;
        try (ServerSocket free = new ServerSocket(0, 0, InetAddress.getByName(HOST))) {
            address = HOST + ":" + free.getLocalPort();
        }
        // Turns TLS on, and keeps other local users out: an installation runs as root.
        Section common = new Section("raft", Map.of("password", UUID.randomUUID().toString()));
        Section server = common.with("self_addr", address).with("data_dir", directory.toString());
        Section client = common.with("partner_addrs", List.of(address));
        try (Dcs voter = open(server, Optional.of("training"))) {
            voter.read(SCOPE, Deadline.after(Ticker.system(), TIMEOUT));
            try (Dcs remote = open(client, Optional.empty())) {
                remote.read(SCOPE, Deadline.after(Ticker.system(), TIMEOUT));
            }
            PROVIDERS.raft(client).status();
        }
    }

    private static Dcs open(Section section, Optional<String> member) {
        return PROVIDERS.open(
                new DcsConfig(SCOPE, member, section, DcsSettings.defaults(), Ticker.system()),
                hint -> {});
    }
}
