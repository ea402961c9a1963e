package io.matriarch.daemon.wiring;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.Scope;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the Raft voter of a stopping leader running until the successor is promoted, if the other
 * voters have no quorum without it. The successor cannot acquire the lease without a quorum.
 */
final class SuccessorQuorum {
    private static final Logger LOG = LoggerFactory.getLogger(SuccessorQuorum.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long POLL_MILLIS = 50;

    private final Dcs dcs;
    private final Scope scope;
    private final String name;
    private final Ticker ticker;
    private final CompletableFuture<Boolean> needed;

    /**
     * Starts to count the voters that respond, so that this is done when PostgreSQL has stopped.
     */
    SuccessorQuorum(Dcs dcs, Scope scope, String name, Ticker ticker) {
        this.dcs = dcs;
        this.scope = scope;
        this.name = name;
        this.ticker = ticker;
        this.needed =
                CompletableFuture.supplyAsync(
                                () -> needsEveryVoter(dcs.report(Deadline.after(ticker, TIMEOUT))),
                                task -> Threads.named("count-voters").newThread(task).start())
                        .exceptionally(
                                e -> {
                                    LOG.debug("could not count the Raft voters", e);
                                    return true;
                                });
    }

    /** Whether the voters that respond are exactly a majority. */
    static boolean needsEveryVoter(StoreReport report) {
        long responding = report.servers().stream().filter(it -> it.trouble().isEmpty()).count();
        return responding == report.servers().size() / 2 + 1;
    }

    /** Whether the lease is released, and another member can still be promoted. */
    static boolean isTakeoverPending(ClusterView view, String me) {
        if (view.isUnlocked()) {
            return view.members().values().stream()
                    .anyMatch(member -> !member.name().equals(me) && member.isRunning());
        }
        return !view.isLeader(me)
                && view.leaderMember()
                        .flatMap(Member::role)
                        .filter(role -> role == Role.PRIMARY || role == Role.STANDBY_LEADER)
                        .isEmpty();
    }

    /** Call after the HA loop has ended. Blocks for up to 3 s. */
    void awaitTakeover() {
        Deadline deadline = Deadline.after(ticker, TIMEOUT);
        try {
            while (needed.getNow(true)
                    && isTakeoverPending(ClusterCodec.view(dcs.read(scope, deadline)), name)) {
                Thread.sleep(POLL_MILLIS);
            }
        } catch (DcsException e) {
            LOG.info("stopped waiting for another member to take over: {}", ErrorText.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
