package io.matriarch.engine.decide.explain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.RoleChange.Outage;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.WalReceiverTimes;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A standby polls every 10 s, with a ttl of 30 s. Times are in seconds. */
class OutageEstimatorTest {
    private static final String RUNNING =
            "{\"role\": \"primary\", \"state\": \"running\", \"xlog_location\": 1}";

    private final OutageEstimator estimator = new OutageEstimator();

    private Optional<String> leaderKey = Optional.of(RUNNING);
    private boolean leaseHeld = true;
    private long leaderPosition = 1000;
    private long position = 1000;
    private double lastWal = -500;
    private Optional<Double> disconnected = Optional.empty();

    @Test
    void anIdlePrimaryIsKilled() {
        idle(0, 100);
        disconnected = Optional.of(103.0);
        idle(110, 120);
        expire(130);
        assertFailedBetween(103, 103);
    }

    @Test
    void aBusyHostIsLostWithoutClosingItsConnections() {
        busy(0, 100);
        receive(103);
        idle(110, 120);
        expire(130);
        assertFailedBetween(103, 103.1);
    }

    @Test
    void anIdleHostIsLostBetweenTwoRenewals() {
        idle(0, 120);
        expire(130);
        assertFailedBetween(99, 111);
    }

    @Test
    void aBusyPrimaryHangsLongBeforeItIsKilled() {
        busy(0, 100);
        receive(103);
        idle(110, 130);
        disconnected = Optional.of(134.0);
        idle(140, 150);
        expire(160);
        assertFailedBetween(103, 103.1);
    }

    @Test
    void aLoadThatEndedLongBeforeIsNoOutage() {
        busy(0, 100);
        idle(110, 300);
        disconnected = Optional.of(303.0);
        idle(310, 320);
        expire(330);
        assertFailedBetween(303, 303);
    }

    @Test
    void aStandbyThatLostItsConnectionEarlierReliesOnTheLease() {
        busy(0, 100);
        disconnected = Optional.of(100.0);
        for (int at = 110; at <= 140; at += 10) {
            leaderPosition += 100;
            poll(at);
        }
        idle(150, 160);
        expire(170);
        assertFailedBetween(139, 151);
    }

    @Test
    void aSlowShutdownCountsFromItsStart() {
        idle(0, 100);
        leaderKey = Optional.of("{\"role\": \"primary\", \"state\": \"stopping\"}");
        poll(101);
        receive(109);
        disconnected = Optional.of(109.0);
        leaseHeld = false;
        poll(109);
        assertFailedBetween(101, 101);
    }

    @Test
    void walFromAnotherStandbyIsNoEvidence() {
        idle(0, 120);
        expire(130);
        estimator.fetchesWal();
        receive(131);
        poll(132);
        assertFailedBetween(99, 111);
    }

    @Test
    void withoutAFormerPrimaryThereIsNoOutage() {
        expire(0);
        assertThat(estimator.outage(nanos(1))).isEmpty();
    }

    private void assertFailedBetween(double earliest, double latest) {
        Outage outage = estimator.outage(nanos(1000)).orElseThrow();
        assertThat(1000 - outage.most().toMillis() / 1e3).isCloseTo(earliest, within(0.01));
        assertThat(1000 - outage.least().toMillis() / 1e3).isCloseTo(latest, within(0.01));
    }

    private void idle(int from, int to) {
        for (int at = from; at <= to; at += 10) {
            poll(at);
        }
    }

    private void busy(int from, int to) {
        for (int at = from; at <= to; at += 10) {
            receive(at - 0.05);
            poll(at);
        }
    }

    private void receive(double at) {
        position += 100;
        leaderPosition = position;
        lastWal = at;
    }

    private void expire(int at) {
        leaderKey = Optional.empty();
        leaseHeld = false;
        poll(at);
    }

    private void poll(int at) {
        Situations standby = Situations.member().standby(position);
        Situation s = (disconnected.isPresent() ? standby.disconnected() : standby).now();
        Optional<ClusterView> view = Optional.of(view(at));
        estimator.see(
                new Situation(
                        s.me(),
                        s.settings(),
                        nanos(at),
                        wall(at),
                        view,
                        view,
                        s.oldView(),
                        s.silentSince(),
                        s.lease(),
                        withTimes(s.local()),
                        nanos(at),
                        s.health(),
                        s.action(),
                        s.fencing(),
                        s.peers(),
                        s.servers(),
                        s.formerMembers(),
                        s.hasPoolers(),
                        s.memory()));
    }

    private LocalState withTimes(LocalState local) {
        return new LocalState(
                local.dataDirectory(),
                local.problem(),
                local.systemId(),
                local.postmasterAlive(),
                local.state(),
                local.role(),
                local.status(),
                local.control(),
                local.upstream(),
                local.standbyConfigured(),
                local.pendingRestart(),
                local.stateSince(),
                local.copy(),
                new WalReceiverTimes(
                        Optional.of(wall(lastWal)), disconnected.map(OutageEstimatorTest::wall)),
                List.of(),
                Optional.empty(),
                local.archive());
    }

    private ClusterView view(int at) {
        Map<EntryKind, Entry> entries = new HashMap<>();
        SortedMap<String, Entry> members = new TreeMap<>();
        entries.put(
                EntryKind.STATUS, entry(EntryKind.STATUS, "{\"optime\": " + leaderPosition + "}"));
        if (leaseHeld) {
            entries.put(EntryKind.LEADER, entry(EntryKind.LEADER, "b"));
        }
        leaderKey.ifPresent(text -> members.put("b", entry(EntryKind.MEMBER, text)));
        return ClusterCodec.view(new Snapshot(entries, members, nanos(at)));
    }

    private static Entry entry(EntryKind kind, String text) {
        return new Entry(kind, text, new Version("1"), Optional.empty());
    }

    private static long nanos(double seconds) {
        return Situations.NOW + Math.round(seconds * 1e9);
    }

    private static Instant wall(double seconds) {
        return Situations.WALL.plusNanos(Math.round(seconds * 1e9));
    }
}
