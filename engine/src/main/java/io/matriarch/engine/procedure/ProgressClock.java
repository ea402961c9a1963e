package io.matriarch.engine.procedure;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Measures how long a run has made no progress, the leader key is absent, or a member is silent.
 */
final class ProgressClock {
    private final Ticker ticker;
    private final Map<String, Object> positions = new HashMap<>();
    private final Map<String, Long> unreachableSince = new HashMap<>();
    private long progressAt;
    private long leaderSeenAt;

    ProgressClock(Ticker ticker) {
        this.ticker = ticker;
        this.progressAt = ticker.nanos();
        this.leaderSeenAt = progressAt;
    }

    void observe(List<String> members, Map<String, MemberProgress> responses, ClusterView view) {
        if (!view.isUnlocked()) {
            leaderSeenAt = ticker.nanos();
        }
        for (String name : members) {
            MemberProgress progress = responses.get(name);
            if (progress == null) {
                unreachableSince.putIfAbsent(name, ticker.nanos());
                continue;
            }
            unreachableSince.remove(name);
            Object position = List.of(progress.state(), progress.activity());
            // A base backup may take hours.
            boolean cloning =
                    view.members()
                            .getOrDefault(name, Member.named(name))
                            .state()
                            .equals(MemberState.CREATING_REPLICA.text());
            if (!position.equals(positions.put(name, position)) || cloning) {
                progressAt = ticker.nanos();
            }
        }
    }

    Duration stalledFor() {
        return Duration.ofNanos(ticker.nanos() - progressAt);
    }

    Duration leaderlessFor() {
        return Duration.ofNanos(ticker.nanos() - leaderSeenAt);
    }

    Map<String, Duration> unreachable() {
        Map<String, Duration> times = new TreeMap<>();
        unreachableSince.forEach(
                (name, since) -> times.put(name, Duration.ofNanos(ticker.nanos() - since)));
        return times;
    }
}
