package io.matriarch.engine.decide.explain;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.RoleChange.Outage;
import io.matriarch.engine.port.PostgresStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Who took writes last, until when, and up to which position, as one member sees it. */
final class Writers {
    private Optional<String> former = Optional.empty();
    private OptionalLong alive = OptionalLong.empty();
    private OptionalLong gone = OptionalLong.empty();
    private Lsn end = Lsn.ZERO;
    private Lsn reached = Lsn.ZERO;
    private long reachedAt;

    /** The last position of this member as a primary, and its timeline. */
    private Lsn ownEnd = Lsn.ZERO;

    private int ownTimeline;

    void see(Situation s) {
        if (s.primary()) {
            alive(s.localAt());
            gone = OptionalLong.empty();
            ownEnd = s.myPosition();
            ownTimeline = s.myTimeline();
            return;
        }
        Optional<String> leader =
                s.view().flatMap(ClusterView::leader).filter(name -> !name.equals(s.me().name()));
        if (leader.isPresent()) {
            former = leader;
            gone = OptionalLong.empty();
            // Its lease was renewed within the time of one before that.
            alive(s.cluster().snapshot().sentAt() - s.settings().ttl().toNanos());
        } else if (gone.isEmpty() && s.view().isPresent()) {
            gone = OptionalLong.of(s.now());
        }
        s.view().ifPresent(view -> end = end.max(view.status().optime()));
        s.local().status().ifPresent(status -> receive(status, s.localAt()));
    }

    /** What arrived since the last look was written after it. */
    private void receive(PostgresStatus status, long at) {
        end = end.max(status.latestEnd());
        if (status.lastPosition().after(reached) && !reached.isZero()) {
            alive(reachedAt);
        }
        reached = status.lastPosition();
        reachedAt = at;
    }

    private void alive(long at) {
        if (alive.isEmpty() || at - alive.getAsLong() > 0) {
            alive = OptionalLong.of(at);
        }
    }

    Optional<String> former() {
        return former;
    }

    Lsn reached() {
        return reached.max(ownEnd);
    }

    /** For how long nobody took writes until now. */
    Optional<Outage> outage(long now) {
        if (gone.isEmpty() || alive.isEmpty()) {
            return Optional.empty();
        }
        long least = now - gone.getAsLong();
        long most = Math.max(least, now - alive.getAsLong());
        return Optional.of(new Outage(Duration.ofNanos(least), Duration.ofNanos(most)));
    }

    /** What the former leader had told of and this member has not received. */
    OptionalLong missing() {
        return former.isEmpty() || end.isZero() || reached.isZero()
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, end.minus(reached)));
    }

    /** What this member had written beyond the point from which another one went on. */
    OptionalLong dropped(Situation s) {
        List<HistoryLine> lines = s.view().flatMap(ClusterView::history).orElse(List.of());
        return lines.stream()
                .filter(line -> line.timeline() == ownTimeline)
                .mapToLong(line -> Math.max(0, ownEnd.minus(line.switchedAt())))
                .findFirst();
    }

    /** It was told of, and is no news after the next restart. */
    void lossTold() {
        ownTimeline = 0;
    }

    /** This member writes now. */
    void replaced() {
        former = Optional.empty();
        end = Lsn.ZERO;
    }
}
