package io.matriarch.daemon.wiring;

import io.matriarch.engine.model.Explanation.Leadership;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Rehearsal;
import io.matriarch.engine.port.Insight;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.spi.ErrorText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Goes through a change of leader in thought while nothing happens: every member is asked, and it
 * is judged who would lead if the leader died. Nothing is written. A daemon may wait months for the
 * first change of its life, and without this it would load, link and compile half its code while
 * nobody takes writes.
 */
final class Practice {
    private static final Logger LOG = LoggerFactory.getLogger(Practice.class);

    /** After these the code that matters is compiled. */
    static final int ROUNDS = 5;

    private final Insight insight;
    private final Scheduler scheduler;
    private final Duration pause;
    private int left = ROUNDS;

    /**
     * @param pause before each round
     */
    Practice(Insight insight, Scheduler scheduler, Duration pause) {
        this.insight = insight;
        this.scheduler = scheduler;
        this.pause = pause;
    }

    void begin() {
        scheduler.after(pause, this::round);
    }

    private void round() {
        insight.explain()
                .thenCompose(told -> told.leader().map(this::rehearse).orElseGet(Practice::nobody))
                .whenComplete((told, failure) -> scheduler.execute(() -> ended(failure)));
    }

    private CompletionStage<Rehearsal> rehearse(Leadership leader) {
        return insight.rehearse(FailoverRequest.of(Optional.of(leader.name()), Optional.empty()));
    }

    private static CompletionStage<Rehearsal> nobody() {
        return CompletableFuture.failedFuture(
                new IllegalStateException("the cluster has no leader"));
    }

    private void ended(Throwable failure) {
        if (failure == null) {
            left--;
        } else {
            // This member does not see the cluster yet, or nobody leads it.
            LOG.debug("skipped the warm-up dry run of a switchover: {}", ErrorText.of(failure));
        }
        if (left > 0) {
            begin();
        }
    }
}
