package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.spi.DcsException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** What the runner offers to a step. Each method ends the run if this process has lost it. */
public final class RunContext {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    private final Surroundings surroundings;
    private final CtlSession session;
    private final RunLock lock;

    RunContext(Surroundings surroundings, CtlSession session, RunLock lock) {
        this.surroundings = surroundings;
        this.session = session;
        this.lock = lock;
    }

    /** The cluster, read from the DCS just now. */
    public ClusterPicture picture() {
        ClusterPicture picture = session.picture();
        lock.owned(MaintenanceRunCodec.read(picture.view()));
        return picture;
    }

    /** Prints a line below the title of the step. */
    public void report(String text) {
        surroundings.console().line("      " + text);
    }

    /**
     * Polls the cluster until a condition holds. A DCS outage counts as a reason to wait.
     *
     * @param obstacle why the step must still wait; empty when it can go on
     * @return the cluster for which the condition held
     * @throws StepFailure with the last obstacle, after the limit
     */
    public ClusterPicture await(Duration limit, Function<ClusterPicture, Optional<String>> obstacle)
            throws InterruptedException {
        Poller poller = new Poller(surroundings.nap(), limit);
        Duration nextReport = REPORT_INTERVAL;
        while (true) {
            String reason;
            try {
                ClusterPicture picture = picture();
                Optional<String> found = obstacle.apply(picture);
                if (found.isEmpty()) {
                    return picture;
                }
                reason = found.get();
            } catch (DcsException.NotApplied e) {
                reason = CtlError.sentence(e);
            }
            if (!poller.next()) {
                throw new StepFailure("gave up after " + limit.toSeconds() + " s: " + reason);
            }
            if (poller.elapsed().compareTo(nextReport) >= 0) {
                report("waiting: " + reason);
                nextReport = poller.elapsed().plus(REPORT_INTERVAL);
            }
        }
    }
}
