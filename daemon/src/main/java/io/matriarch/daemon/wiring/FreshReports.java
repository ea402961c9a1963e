package io.matriarch.daemon.wiring;

import io.matriarch.daemon.http.Freshness;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Reports that show PostgreSQL as it is now: peers compare the WAL position in a race, and the
 * loop's own picture may be as old as its nap. Questions that come together share one look, and its
 * answer goes past the decision lane, which has better things to do. A server that does not answer
 * in time is reported as one that does not answer queries.
 */
final class FreshReports implements Freshness {
    private static final Duration PATIENCE = Duration.ofMillis(1500);

    private record Picture(LocalState state, long at) {}

    /** A report with a picture put in: one for all who ask until either of the two changes. */
    private record Shown(MemberReport known, LocalState state, MemberReport report) {
        boolean isOf(MemberReport other, LocalState seen) {
            return known == other && state == seen;
        }
    }

    private final MemberControl control;
    private final Supplier<CompletableFuture<LocalState>> look;
    private final Ticker ticker;
    private volatile Optional<Picture> latest = Optional.empty();
    private volatile Optional<Shown> shown = Optional.empty();

    /**
     * @param look at PostgreSQL, begun after the call; its answer may never come
     */
    FreshReports(
            MemberControl control, Supplier<CompletableFuture<LocalState>> look, Ticker ticker) {
        this.control = control;
        this.look = look;
        this.ticker = ticker;
    }

    @Override
    public CompletableFuture<MemberReport> report(Duration maxAge) {
        long now = ticker.nanos();
        Optional<Picture> young =
                latest.filter(p -> now - p.at() <= maxAge.toNanos() && isSteady(p.state()));
        if (young.isPresent()) {
            return CompletableFuture.completedFuture(with(young.get().state()));
        }
        return look.get()
                .thenApply(
                        state -> {
                            Optional<Picture> seen = Optional.of(new Picture(state, now));
                            latest = seen;
                            return seen;
                        })
                .completeOnTimeout(Optional.empty(), PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(seen -> seen.map(p -> with(p.state())).orElseGet(this::silent));
    }

    /**
     * A server that starts, stops or connects to its upstream changes within moments, so a shared
     * observation would lag behind the server and the member key.
     */
    private boolean isSteady(LocalState state) {
        return state.state() == MemberState.RUNNING
                && state.status().filter(it -> !it.inRecovery() || it.streaming()).isPresent()
                && control.report()
                        .local()
                        .filter(it -> it.state() == state.state() && it.role() == state.role())
                        .isPresent();
    }

    private MemberReport with(LocalState state) {
        MemberReport known = control.report();
        Optional<Shown> last = shown.filter(each -> each.isOf(known, state));
        if (last.isPresent()) {
            return last.get().report();
        }
        MemberReport report = known.withLocal(state);
        shown = Optional.of(new Shown(known, state, report));
        return report;
    }

    private MemberReport silent() {
        MemberReport known = control.report();
        return known.local().map(state -> known.withLocal(unanswered(state))).orElse(known);
    }

    private static LocalState unanswered(LocalState s) {
        return new LocalState(
                s.dataDirectory(),
                s.problem(),
                s.systemId(),
                s.postmasterAlive(),
                s.state(),
                s.role(),
                Optional.empty(),
                s.control(),
                s.upstream(),
                s.standbyConfigured(),
                s.pendingRestart(),
                s.stateSince(),
                s.copy());
    }
}
