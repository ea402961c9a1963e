package io.matriarch.hostfaults;

import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.awaitility.Awaitility;

/** Polls all voters, and measures for how long none of them is the Raft leader. */
final class RaftLeaderWatch {
    private static final long POLL_MILLIS = 50;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Asks a host's voter for its role. */
    interface Voters {
        boolean leads(String host) throws IOException;
    }

    private record LeaderResponse(String host, long time) {}

    private final ScheduledExecutorService threads =
            Executors.newScheduledThreadPool(FaultyHosts.NAMES.size());
    private final Queue<LeaderResponse> leaderResponses = new ConcurrentLinkedQueue<>();
    private final Set<String> responding = ConcurrentHashMap.newKeySet();

    /** Returns when each voter has responded, so that no TLS handshake is measured. */
    RaftLeaderWatch(Voters voters) {
        for (String host : FaultyHosts.NAMES) {
            threads.scheduleWithFixedDelay(
                    () -> poll(voters, host), 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        Awaitility.await("a response from each voter")
                .atMost(TIMEOUT)
                .until(() -> responding.containsAll(FaultyHosts.NAMES));
    }

    private void poll(Voters voters, String host) {
        try {
            if (voters.leads(host)) {
                leaderResponses.add(new LeaderResponse(host, System.nanoTime()));
            }
            responding.add(host);
        } catch (IOException | StatusRuntimeException e) {
            responding.remove(host);
        }
    }

    /** Waits for a leader, and returns the longest time between one leader and the next. */
    Duration end() {
        int responses = leaderResponses.size();
        try {
            Awaitility.await("a Raft leader")
                    .atMost(TIMEOUT)
                    .until(() -> leaderResponses.size() > responses);
        } finally {
            threads.shutdown();
        }
        Duration longest = Duration.ZERO;
        LeaderResponse last = leaderResponses.element();
        for (LeaderResponse next : leaderResponses) {
            Duration gap = Duration.ofNanos(next.time() - last.time());
            // A leader that only responds late is no change of the leader.
            if (!next.host().equals(last.host()) && gap.compareTo(longest) > 0) {
                longest = gap;
            }
            last = next;
        }
        return longest;
    }
}
