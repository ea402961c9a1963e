package io.matriarch.dcs.raft;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls that a member makes to each other member about once a second. They discover a newer
 * Raft group, measure the links, and bring the followers' reports to the leader. One thread runs
 * them, and any thread may read the results.
 */
final class PeerProbes {
    private static final Logger LOG = LoggerFactory.getLogger(PeerProbes.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration REPORT_WAIT = Duration.ofMillis(200);

    private final Wire wire;
    private final RatisChannels channels;
    private final Duration heartbeatTimeout;
    private final Map<Address, ProbeHistory> histories = new ConcurrentHashMap<>();
    private final Map<Address, VoterReport> reports = new ConcurrentHashMap<>();

    PeerProbes(Wire wire, Duration heartbeatTimeout) {
        this.wire = wire;
        this.channels = new RatisChannels(heartbeatTimeout);
        this.heartbeatTimeout = heartbeatTimeout;
    }

    /** The leader waits briefly for the responses, so that it decides on fresh reports. */
    void run(RaftServer.Division member, List<Address> peers) throws InterruptedException {
        boolean leads = member.getId().equals(member.getInfo().getLeaderId());
        histories.keySet().retainAll(peers);
        CountDownLatch responses = new CountDownLatch(peers.size());
        for (Address peer : peers) {
            ProbeHistory history =
                    histories.computeIfAbsent(
                            peer, key -> new ProbeHistory(new HealthLimits(heartbeatTimeout)));
            if (history.takeRecovery()) {
                channels.reconnect(member, peer);
            } else if (history.state(System.nanoTime()) != LinkState.DOWN) {
                channels.keepOpen(member, peer);
            }
            probe(peer, history, leads, responses);
        }
        if (leads && !responses.await(REPORT_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
            LOG.debug("{} Raft members have not responded promptly", responses.getCount());
        }
    }

    private void probe(Address peer, ProbeHistory history, boolean leads, CountDownLatch done) {
        long sentAt = System.nanoTime();
        history.sent(sentAt);
        wire.admin()
                .probe(peer, leads, TIMEOUT)
                .thenAccept(
                        response -> {
                            if (response.release() == AdminCalls.Release.UNKNOWN) {
                                history.failed();
                            } else {
                                history.responded(sentAt, System.nanoTime());
                            }
                            reports.compute(peer, (key, old) -> response.report().orElse(null));
                            done.countDown();
                        });
    }

    Map<Address, LinkState> links() {
        long now = System.nanoTime();
        Map<Address, LinkState> links = new HashMap<>();
        histories.forEach((peer, history) -> links.put(peer, history.state(now)));
        return links;
    }

    /** The report in the member's last response. Only the leader asks for reports. */
    Optional<VoterReport> report(Address peer) {
        return Optional.ofNullable(reports.get(peer));
    }
}
