package io.matriarch.engine.shell;

import io.matriarch.engine.model.LeaseExpiry;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Asks a leader whose lease is about to expire, again and again until it responds. If its host is
 * lost, the timeout has then passed when the election begins. Runs on the loop's thread.
 */
final class OverdueLeader {
    /** For a timer or a timeout that fires late. */
    private static final Duration SLACK = Duration.ofMillis(100);

    private final Scheduler scheduler;
    private final PeerPort port;
    private final Peers.ServerProbe serverProbe;
    private final Duration timeout;

    private Optional<Requests> current = Optional.empty();

    OverdueLeader(
            Scheduler scheduler, PeerPort port, Peers.ServerProbe serverProbe, Duration timeout) {
        this.scheduler = scheduler;
        this.port = port;
        this.serverProbe = serverProbe;
        this.timeout = timeout;
    }

    /** Call after each cycle. Without an expiry the requests end, but their results stay. */
    void expect(Optional<LeaseExpiry> expiry) {
        if (expiry.isEmpty()) {
            current.ifPresent(requests -> requests.next.cancel());
        } else if (current.filter(it -> it.expiry.earliest() == expiry.get().earliest())
                .isEmpty()) {
            current.ifPresent(requests -> requests.next.cancel());
            current = Optional.of(new Requests(expiry.get()));
        }
    }

    /** Whether the requests to this daemon have failed for the whole timeout, and until now. */
    boolean isSilent(Member member) {
        return current.filter(it -> it.expiry.leader().apiUrl().equals(member.apiUrl()))
                .filter(it -> isRecent(it.daemonFailed))
                .isPresent();
    }

    /** The same for the PostgreSQL at this address. */
    boolean isServerSilent(String connUrl) {
        return current.filter(it -> it.expiry.leader().connUrl().equals(Optional.of(connUrl)))
                .filter(it -> isRecent(it.daemonFailed) && isRecent(it.serverFailed))
                .isPresent();
    }

    /** The request has timed out, and only the next one can be under way. */
    private boolean isRecent(OptionalLong failedAt) {
        return failedAt.isPresent()
                && scheduler.nanos() - failedAt.getAsLong() <= timeout.plus(SLACK).toNanos();
    }

    /** The requests for one expected expiry. */
    private final class Requests {
        final LeaseExpiry expiry;
        Scheduler.Cancellable next;

        /** When the last request has timed out; empty after any other result. */
        OptionalLong daemonFailed = OptionalLong.empty();

        OptionalLong serverFailed = OptionalLong.empty();

        Requests(LeaseExpiry expiry) {
            this.expiry = expiry;
            long wait = expiry.earliest() - timeout.toNanos() - scheduler.nanos();
            next = scheduler.after(Duration.ofNanos(Math.max(0, wait)), this::send);
        }

        private void send() {
            long sentAt = scheduler.nanos();
            if (sentAt - expiry.latest() >= 0) {
                return;
            }
            next = scheduler.after(timeout, this::send);
            port.probe(
                    expiry.leader(),
                    timeout,
                    status -> {
                        daemonFailed = timedOut(status.isEmpty(), sentAt);
                        if (status.isPresent()) {
                            next.cancel();
                        }
                    });
            expiry.leader().connUrl().ifPresent(url -> askServer(url, sentAt));
        }

        private void askServer(String url, long sentAt) {
            serverProbe.probe(
                    url,
                    timeout,
                    state -> serverFailed = timedOut(state == ServerState.UNKNOWN, sentAt));
        }

        /** A request that fails at once is not worth saving, because the election can repeat it. */
        private OptionalLong timedOut(boolean failed, long sentAt) {
            long now = scheduler.nanos();
            return failed && now - sentAt >= timeout.minus(SLACK).toNanos()
                    ? OptionalLong.of(now)
                    : OptionalLong.empty();
        }
    }
}
