package io.matriarch.engine.decide.state;

import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.SynchronousStandbys.Standby;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The standbys that stream from this primary although their daemons do not respond to it. A cloned
 * VM does that when it has taken a member's name, because it publishes the original's address.
 *
 * @param failures by member name
 */
public record StandbyReachability(Map<String, Failures> failures) {
    /** Every daemon responds. */
    public static final StandbyReachability NONE = new StandbyReachability(Map.of());

    /** Longer than the restart of a daemon. */
    private static final Duration UNREACHABLE_AFTER = Duration.ofSeconds(10);

    /** Keeps a daemon that responds only at times from changing the synchronous standby often. */
    private static final Duration REACHABLE_AFTER = Duration.ofMinutes(2);

    /** The first and the last request without a response, in monotonic nanoseconds. */
    public record Failures(long first, long last) {
        boolean isUnreachable() {
            return last - first >= UNREACHABLE_AFTER.toNanos();
        }
    }

    public StandbyReachability {
        failures = Map.copyOf(failures);
    }

    /**
     * Takes in one response or failure for each member. A member that does not stream is forgotten,
     * so a host that has rebooted is at no disadvantage.
     */
    public StandbyReachability after(Situation surveyed) {
        Optional<PostgresStatus> status = surveyed.local().status();
        if (status.isEmpty()) {
            return this;
        }
        List<Standby> streaming =
                surveyed.primary() ? status.get().synchronous().streaming() : List.of();
        long now = surveyed.now();
        Map<String, Failures> next = new HashMap<>();
        for (Map.Entry<String, PeerAnswer> peer : surveyed.peers().entrySet()) {
            String name = peer.getKey();
            if (streaming.stream().noneMatch(standby -> standby.name().equalsIgnoreCase(name))) {
                continue;
            }
            Failures known = failures.get(name);
            if (peer.getValue().status().filter(it -> !deniesStreaming(name, it)).isEmpty()) {
                next.put(name, new Failures(known == null ? now : known.first(), now));
            } else if (isUnreachable(name) && now - known.last() < REACHABLE_AFTER.toNanos()) {
                next.put(name, known);
            }
        }
        return new StandbyReachability(next);
    }

    /**
     * If a server streams under this name nevertheless, the response is not from its daemon. That
     * happens when the original returns beside its clone.
     */
    public static boolean deniesStreaming(String member, PeerStatus response) {
        return response.problems().stream()
                .anyMatch(it -> it.is(ProblemCode.NOT_STREAMING) && it.isAbout(member));
    }

    public boolean isUnreachable(String member) {
        return failures.containsKey(member) && failures.get(member).isUnreachable();
    }
}
