package io.matriarch.hostfaults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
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

    private final ScheduledExecutorService threads =
            Executors.newScheduledThreadPool(FaultyHosts.NAMES.size());
    private final Queue<Long> leaderResponses = new ConcurrentLinkedQueue<>();
    private final Set<String> responding = ConcurrentHashMap.newKeySet();
    private final long start;

    /** Returns when each voter has responded, so that no TLS handshake is measured. */
    RaftLeaderWatch(Voters voters) {
        for (String host : FaultyHosts.NAMES) {
            threads.scheduleWithFixedDelay(
                    () -> poll(voters, host), 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        Awaitility.await("a response from each voter")
                .atMost(TIMEOUT)
                .until(() -> responding.containsAll(FaultyHosts.NAMES));
        start = System.nanoTime();
    }

    private void poll(Voters voters, String host) {
        try {
            if (voters.leads(host)) {
                leaderResponses.add(System.nanoTime());
            }
            responding.add(host);
        } catch (IOException | StatusRuntimeException e) {
            responding.remove(host);
        }
    }

    /** Waits for a leader, and returns the longest time without one. */
    Duration end() throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        int responses = leaderResponses.size();
        while (leaderResponses.size() == responses && System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        threads.shutdown();
        return WritePauses.between(start, System.nanoTime(), List.copyOf(leaderResponses))
                .longest();
    }
}
