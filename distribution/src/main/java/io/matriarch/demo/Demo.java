package io.matriarch.demo;

import io.matriarch.engine.codec.Product;
import io.matriarch.lab.ClusterPicture;
import io.matriarch.lab.Ending;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code matriarch demo}: runs three members and their DCS in a temporary directory. With {@code
 * --drill}, it injects faults and measures the outages. On exit, it stops all its processes and
 * deletes the directory.
 */
@Command(
        name = "matriarch demo",
        mixinStandardHelpOptions = true,
        description = "Run a three-member cluster on this machine until you press Ctrl-C.")
public final class Demo implements Callable<Integer> {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    @Option(
            names = "--drill",
            description =
                    "Run a failover drill and exit: kill the postmaster, switch over,"
                            + " freeze the daemon and lose the node, while clients write. Prints"
                            + " the write outage and the lost commits for each step.")
    private boolean drill;

    @Option(
            names = "--dcs",
            paramLabel = "DCS",
            converter = StoreName.class,
            description =
                    "DCS to use: raft (embedded, the default), etcd3, consul, zookeeper"
                            + " or kubernetes. The demo starts its own DCS server.")
    private LabPlan.Store store = LabPlan.Store.RAFT;

    @Option(
            names = "--json",
            paramLabel = "FILE",
            description = "With --drill: also write the results to FILE as JSON.")
    private Optional<Path> json = Optional.empty();

    /** Accepts the names of the DCS sections in a member's configuration. */
    private static final class StoreName implements CommandLine.ITypeConverter<LabPlan.Store> {
        @Override
        public LabPlan.Store convert(String name) {
            return Arrays.stream(LabPlan.Store.values())
                    .filter(store -> store.name().toLowerCase(Locale.ROOT).equals(name))
                    .findFirst()
                    .orElseThrow(
                            () ->
                                    new CommandLine.TypeConversionException(
                                            "unknown DCS '"
                                                    + name
                                                    + "'; use raft, etcd3, consul,"
                                                    + " zookeeper or kubernetes"));
        }
    }

    private final DemoOutput output =
            new DemoOutput(System.out, System.err, Clock.systemDefaultZone());
    private final Ending ending = new Ending();

    private Demo() {}

    /** Exits with 0 on success, 1 on failure, and 2 on wrong usage. */
    public static void main(String[] arguments) {
        CommandLine command = new CommandLine(new Demo());
        command.getCommandSpec().version("matriarch " + Product.version());
        System.exit(command.execute(arguments));
    }

    @Override
    public Integer call() throws InterruptedException {
        if (json.isPresent() && !drill) {
            output.error("--json requires --drill");
            return 2;
        }
        String home = System.getProperty("matriarch.home");
        if (home == null) {
            output.error("matriarch.home is not set; start the demo with the 'matriarch' launcher");
            return 1;
        }
        try (Lab cluster =
                Lab.prepare(
                        LabPlan.demo(store).withProxies(drill && store.isApart()), Path.of(home))) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDown(cluster), "shutdown"));
            return run(cluster);
        } catch (LabException | IOException e) {
            output.error(e.getMessage());
            return 1;
        }
    }

    /** Reports a failure before the cluster is stopped, because stopping takes some seconds. */
    private int run(Lab cluster) throws InterruptedException {
        try {
            ClusterPicture started = start(cluster);
            if (drill) {
                return runDrill(cluster);
            }
            printInstructions(cluster, cluster.member(started.leader().orElseThrow()));
            while (!ending.pause(POLL_INTERVAL)) {
                output.allChanges(cluster.picture());
                cluster.checkDaemons();
            }
            return 0;
        } catch (LabException | IOException e) {
            output.failed(e.getMessage());
            return 1;
        } finally {
            output.finish();
        }
    }

    /** Returns when there is a leader, both replicas stream, and one of them is synchronous. */
    private ClusterPicture start(Lab cluster)
            throws LabException, InterruptedException, IOException {
        output.text(
                "Starting three members on "
                        + cluster.storeTitle()
                        + " in "
                        + cluster.directory()
                        + " ...");
        cluster.startGenerated();
        long started = System.nanoTime();
        while (!ending.pause(POLL_INTERVAL)) {
            ClusterPicture picture = cluster.picture();
            if (cluster.isWhole(picture) && picture.synchronousStandby().isPresent()) {
                output.started(picture);
                return picture;
            }
            output.leaderChange(picture);
            cluster.checkDaemons();
            if (System.nanoTime() - started > START_TIMEOUT.toNanos()) {
                throw new LabException(
                        "the cluster did not start within "
                                + START_TIMEOUT.toMinutes()
                                + " minutes; last cluster state:\n"
                                + picture.table());
            }
        }
        throw new LabException("interrupted before the cluster had started");
    }

    private int runDrill(Lab cluster) throws LabException, InterruptedException {
        DrillReport report = new Drill(cluster, output, ending).run();
        output.paragraph(report.text());
        if (json.isPresent()) {
            try {
                report.writeJson(json.get(), cluster.plan());
            } catch (IOException e) {
                throw new LabException(
                        "could not write file \"" + json.get() + "\": " + reason(e), e);
            }
        }
        return report.isSafe() ? 0 : 1;
    }

    /** The message of these two exceptions is only the path. */
    private static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "its directory does not exist";
        }
        return e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
    }

    private void printInstructions(Lab cluster, LabMember leader) {
        Path matriarchctl = Path.of(System.getProperty("matriarch.home"), "bin", "matriarchctl");
        output.paragraph(
                String.format(
                        Locale.ROOT,
                        """
                        Status page: http://127.0.0.1:%d/ui
                        From another terminal:
                          psql "host=127.0.0.1 port=%d user=postgres password=%s dbname=postgres"
                          %s
                          curl http://127.0.0.1:%d/patroni

                        Press Ctrl-C to stop the cluster and delete its files.
                        Changes of roles and states appear below.
                        """,
                        leader.publicRestPort(),
                        leader.publicPostgresPort(),
                        cluster.password(),
                        ShellCommands.list(
                                matriarchctl,
                                cluster.directory().resolve("ctl.yml"),
                                System.getenv()),
                        leader.publicRestPort()));
    }

    /** Runs on every exit. After a signal, the main thread may be closing the cluster as well. */
    private void shutDown(Lab cluster) {
        boolean interrupted = output.interrupted();
        ending.tell();
        try {
            cluster.close();
        } catch (IOException e) {
            output.error("could not remove " + cluster.directory() + ": " + e.getMessage());
        }
        if (interrupted && Files.notExists(cluster.directory())) {
            output.stopped(cluster.directory());
        }
    }
}
