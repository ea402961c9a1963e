package io.matriarch.chains;

import io.matriarch.election.Node;
import io.matriarch.election.Shell;
import io.matriarch.election.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Runs chains of one mode, one after the other, on a thread of its own. They share a cluster until
 * one of them fails. A chain mostly waits, so several queues can run side by side.
 */
final class ChainQueue {
    /** Each chain restores the backup. A new one costs as much as the replay of so much WAL. */
    private static final int SEGMENTS_PER_BACKUP = 30;

    /** What has happened in a chain that has passed. */
    record Summary(int handovers, int rewinds, List<String> skipped) {}

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final Software software;
    private TestCluster members = new TestCluster();
    private Optional<ChainCluster> cluster = Optional.empty();
    private boolean handedOver;

    ChainQueue(Software software) {
        this.software = software;
    }

    Future<Summary> submit(Chain chain) {
        return thread.submit(() -> runAndReport(chain));
    }

    private Summary runAndReport(Chain chain) throws Exception {
        long start = System.nanoTime();
        try {
            Summary summary = run(chain);
            if (Boolean.getBoolean("chains.logs")) {
                keepLogs(chain);
            }
            System.out.printf(
                    "%s passed in %d s with %d handovers, %d rewinds and %d skipped events: %s%n",
                    chain.name(),
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start),
                    summary.handovers(),
                    summary.rewinds(),
                    summary.skipped().size(),
                    chain.text());
            summary.skipped().forEach(event -> System.out.println("    skipped " + event));
            return summary;
        } catch (Exception | AssertionError e) {
            String report =
                    "%s failed: %s%nReplay it with -Dchains.replay=%s%nThe logs are in %s"
                            .formatted(chain.name(), e.getMessage(), chain.text(), keepLogs(chain));
            // The result of a suite that is stopped at its time limit would be lost otherwise.
            System.out.println(report);
            stopCluster();
            throw new AssertionError(report, e);
        }
    }

    private Summary run(Chain chain) throws Exception {
        if (cluster.isEmpty()) {
            cluster = Optional.of(new ChainCluster(members, chain.mode(), software));
        }
        ChainCluster current = cluster.get();
        prepare(current, chain);
        int handovers = current.handovers();
        int rewinds = current.rewinds();
        try (ChainRunner runner = new ChainRunner(current)) {
            runner.log(chain.name() + " " + chain.text());
            runner.run(chain.events());
            runner.finish();
            handovers = current.handovers() - handovers;
            handedOver |= handovers > 0;
            return new Summary(handovers, current.rewinds() - rewinds, runner.skipped());
        }
    }

    private void prepare(ChainCluster current, Chain chain) throws Exception {
        Node primary = members.awaitHealthy();
        if (current.repository.segmentFiles().size() > SEGMENTS_PER_BACKUP) {
            current.backUp(primary);
        }
        // A leader that has taken over in a handover does not hand over for five minutes.
        if (handedOver && chain.events().contains(Event.OnCluster.BACKLOG)) {
            try (ChainRunner runner = new ChainRunner(current)) {
                runner.run(
                        List.of(Event.Action.SWITCHOVER.on(Role.FORMER), Event.OnCluster.CATCH_UP));
            }
            handedOver = false;
        }
    }

    private String keepLogs(Chain chain) throws IOException, InterruptedException {
        if (members.lab() == null) {
            return "no directory, because no server was started";
        }
        return Shell.keepLogs(members.lab().directory(), "chains/" + chain.name()).toString();
    }

    private Void stopCluster() throws Exception {
        TestCluster stopping = members;
        members = new TestCluster();
        cluster = Optional.empty();
        handedOver = false;
        stopping.release();
        return null;
    }

    /** Waits for the submitted chains, and stops the cluster. */
    void stop() throws Exception {
        try (thread) {
            thread.submit(this::stopCluster).get();
        }
    }
}
