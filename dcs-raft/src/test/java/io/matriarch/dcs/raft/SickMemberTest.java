package io.matriarch.dcs.raft;

import static io.matriarch.dcs.raft.InProcessCluster.await;
import static io.matriarch.dcs.raft.RaftCluster.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.matriarch.conformance.proxy.FaultProxy;
import io.matriarch.dcs.raft.machine.ClockBacklog;
import io.matriarch.dcs.raft.machine.Command;
import io.matriarch.dcs.raft.machine.Poll;
import io.matriarch.dcs.raft.machine.Reply;
import io.matriarch.dcs.raft.machine.Request;
import io.matriarch.dcs.raft.machine.RequestCodec;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three voters with the default timeouts, one of which is slow or half reachable. */
@Tag("long")
@Tag("real")
class SickMemberTest {
    private static final List<Integer> ALL = List.of(0, 1, 2);
    private static final byte[] READ =
            RequestCodec.encode(new Request("", 0, 0, new Command.Read("")));

    /** How long the DCS may stall before a primary with a lease of 10 s is fenced. */
    private static final double LEASE_RESERVE_SECONDS = 5.8;

    private final List<AutoCloseable> resources = new ArrayList<>();
    private InProcessCluster cluster;
    private FaultProxy[] proxies;
    private List<Address> addresses;
    private Submission client;
    private int leader;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new InProcessCluster(directory, ALL.size());
        proxies = cluster.startAllBehindProxies();
        resources.addAll(List.of(proxies));
        addresses = ALL.stream().map(cluster::address).toList();
        ALL.forEach(member -> cluster.awaitLog(member, "embedded Raft started"));
        client = new Submission(connect(Map.of()), addresses, Ticker.system());
        awaitStableLeader();
        leader = cluster.leader().orElseThrow();
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
        cluster.close();
    }

    @Test
    void aClientThatCannotConnectToTheLeaderGoesThroughAFollower() throws Exception {
        Address blocked = addresses.get(leader);
        FaultProxy link = FaultProxy.before(new InetSocketAddress(blocked.host(), blocked.port()));
        resources.add(link);
        link.blackHole();
        Wire wire = connect(Map.of(blocked, new Address(blocked.host(), link.address().getPort())));
        client = new Submission(wire, addresses, Ticker.system());

        Deadline prompt = within(1.4);
        assertThat(write(within(30))).isInstanceOf(Reply.Done.class);
        assertThat(prompt.passed()).as("a long deadline delays no attempt").isFalse();

        Membership membership = new Membership(wire, addresses, RaftSettings.of(cluster.section()));
        var voters = membership.voters();
        assertThat(voters).hasSize(ALL.size());
        membership.change(voters, voters);
        assertThat(MemberSurvey.take(wire, addresses, within(2)).report().problems())
                .singleElement()
                .asString()
                .contains(blocked + " responds only through another voter");
        assertThat(cluster.leader()).contains(leader);
    }

    @Test
    void aLeaderThatAcceptsNoConnectionsHandsOverOnce() {
        proxies[leader].blackHole();

        assertThat(write(within(LEASE_RESERVE_SECONDS))).isInstanceOf(Reply.Done.class);
        assertThat(cluster.leader()).isNotEqualTo(Optional.of(leader));
        assertThat(keepsItsLeader(8)).isTrue();
    }

    @Test
    void aFollowerThatAcceptsNoConnectionsChangesNothing() {
        proxies[(leader + 1) % ALL.size()].blackHole();

        assertThat(keepsItsLeader(8)).isTrue();
    }

    @ParameterizedTest(name = "{0} ms")
    @ValueSource(ints = {500, 1000, 2000, 5000})
    void aLeaderWithASlowDiskHandsOverOnce(int millis) {
        resources.add(new SlowDisk(cluster.division(leader), Duration.ofMillis(millis)));

        Wire wire = connect(Map.of());
        Deadline soon = within(LEASE_RESERVE_SECONDS);
        await(
                "another member leads",
                () -> {
                    // A disk is measured only when it is used, as it is in a cluster.
                    wire.send(addresses.get(leader), Wire.Way.LOG, READ, Duration.ofMinutes(1));
                    return cluster.leader().orElse(leader) != leader || soon.passed();
                });
        assertThat(soon.passed()).as("the leader has not handed over").isFalse();
        assertThat(keepsItsLeader(4)).isTrue();
    }

    /** Each of the two other members has one connection for its probes, and one for Ratis. */
    @Test
    void allVotersAreConnectedBeforeAnElectionNeedsIt() {
        long term = latestTerm();
        ALL.forEach(member -> proxies[member].reset());

        await(
                "each member has four connections",
                () -> ALL.stream().allMatch(member -> proxies[member].connections() == 4));
        assertThat(latestTerm()).isEqualTo(term);
    }

    @Test
    void aFormerLeaderWithManyUncommittedEntriesCatchesUpQuickly() {
        int entries = 200;
        List<Integer> others = ALL.stream().filter(member -> member != leader).toList();
        others.forEach(member -> proxies[member].cut());
        RaftLog isolated = cluster.division(leader).getRaftLog();
        long end = isolated.getNextIndex() + entries;
        Wire wire = connect(Map.of());
        for (int entry = 0; entry < entries; entry++) {
            wire.send(addresses.get(leader), Wire.Way.LOG, READ, Duration.ofMinutes(1));
        }
        await("the leader has appended the entries", () -> isolated.getNextIndex() >= end);
        cluster.stop(leader);
        others.forEach(member -> proxies[member].heal());
        for (int entry = 0; entry < entries; entry++) {
            write(within(30));
        }
        // The next leader looks for the last common entry from the end of its log.
        int second = cluster.leader().orElseThrow();
        cluster.stop(second);
        cluster.start(leader);

        assertThat(write(within(30))).isInstanceOf(Reply.Done.class);
    }

    /** If one more entry reached the other voter, that voter would reject the successor. */
    @Test
    void aLeaderAppendsNothingDuringAHandover() throws Exception {
        int successor = (leader + 1) % ALL.size();
        proxies[successor].blackHole();
        RaftServer.Division member = cluster.division(leader);
        RaftLog log = member.getRaftLog();
        SlowDisk disk = new SlowDisk(member, Duration.ofMinutes(1));
        resources.add(disk);
        assertThatThrownBy(() -> write(within(1))).isInstanceOf(DcsException.class);
        RaftPeerId id = Group.id(addresses.get(successor));
        member.getRaftServer()
                .transferLeadershipAsync(
                        new TransferLeadershipRequest(
                                ClientId.randomId(), member.getId(), Group.ID, 0, id, 60_000));
        assertThatThrownBy(() -> write(within(1))).hasMessageContaining("leader is changing");
        long last = log.getNextIndex() - 1;
        disk.close();

        await("the entries are applied", () -> member.getInfo().getLastAppliedIndex() >= last);
        assertThat(log.getNextIndex() - 1).isEqualTo(last);
    }

    /** A third of these elections would go to the former leader, so six are run. */
    @Test
    void aLeaderDoesNotWinTheElectionAfterAFailedHandover() {
        for (int round = 0; round < 6; round++) {
            int former = cluster.leader().orElseThrow();
            int successor = (former + 1) % ALL.size();
            int other = (former + 2) % ALL.size();
            long term = latestTerm() + 1;
            requestVoteWithEmptyLog(other, successor, term);
            requestVoteWithEmptyLog(successor, other, term);
            requestVoteWithEmptyLog(successor, former, term);

            await("another election", () -> latestTerm() > term);
            assertThat(write(within(LEASE_RESERVE_SECONDS))).isInstanceOf(Reply.Done.class);
            assertThat(cluster.leader().orElseThrow()).isNotEqualTo(former);
            assertThat(keepsItsLeader(1)).isTrue();
        }
    }

    private void requestVoteWithEmptyLog(int candidate, int voter, long term) {
        Address address = addresses.get(voter);
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(address.host(), address.port())
                        .usePlaintext()
                        .build();
        resources.add(channel::shutdownNow);
        RaftRpcRequestProto.Builder header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(Group.id(addresses.get(candidate)).toByteString())
                        .setReplyId(Group.id(address).toByteString())
                        .setRaftGroupId(
                                ProtoUtils.toRaftGroupIdProtoBuilder(
                                        cluster.division(voter).getGroup().getGroupId()));
        RequestVoteRequestProto request =
                RequestVoteRequestProto.newBuilder()
                        .setServerRequest(header)
                        .setCandidateTerm(term)
                        .build();
        var reply = RaftServerProtocolServiceGrpc.newBlockingStub(channel).requestVote(request);
        assertThat(reply.getServerReply().getSuccess()).isFalse();
    }

    @Test
    void aGroupWhoseDisksAreAllSlowKeepsItsLeader() {
        for (int member : ALL) {
            resources.add(new SlowDisk(cluster.division(member), Duration.ofMillis(500)));
        }

        assertThat(keepsItsLeader(12)).isTrue();
    }

    /** The connections to a host that has moved to another IP address are dead in this way. */
    @Test
    void aFollowerBehindDeadConnectionsIsReachedOnNewOnes() {
        int follower = (leader + 1) % ALL.size();
        proxies[follower].halfOpen();
        write(within(LEASE_RESERVE_SECONDS));
        long index = cluster.division(leader).getInfo().getLastAppliedIndex();

        Deadline soon = within(20);
        await(
                "the follower has caught up",
                () ->
                        cluster.division(follower).getInfo().getLastAppliedIndex() >= index
                                || soon.passed());
        assertThat(soon.passed()).as("the follower has not caught up").isFalse();
    }

    @Test
    void theReplicatedClockCountsAnElection() {
        long before = replicatedClock();
        long start = System.nanoTime();
        cluster.stop(leader);
        client.write(new Command.Touch("/test", "a", 1_000_000_000L, ""), "touch", within(30));
        Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
        Duration counted = Duration.ofNanos(replicatedClock() - before);

        assertThat(counted).isBetween(elapsed.minusSeconds(1), elapsed.plus(ClockBacklog.PERIOD));
    }

    @Test
    void anIdleGroupWritesOneBatchInEachPeriod() throws Exception {
        RaftLog log = cluster.division(leader).getRaftLog();
        int batches = 0;
        Deadline end = within(6);
        for (long last = log.getNextIndex(); !end.passed(); last = log.getNextIndex()) {
            TimeUnit.MILLISECONDS.sleep(200);
            batches += log.getNextIndex() > last ? 1 : 0;
        }

        assertThat(batches).isBetween(3, 8);
    }

    /** The slow voter lags behind, so it cannot lead. Each of its votes outlasts an election. */
    @Test
    void aLeaderIsElectedAlthoughTheOnlyOtherVoterIsSlow() {
        int slow = (leader + 1) % ALL.size();
        int fast = (leader + 2) % ALL.size();
        proxies[slow].cut();
        write(within(30));
        resources.add(new SlowDisk(cluster.division(slow), Duration.ofSeconds(3)));
        cluster.stop(leader);
        long term = cluster.division(fast).getInfo().getCurrentTerm();
        proxies[slow].heal();

        assertThat(write(within(45))).isInstanceOf(Reply.Done.class);
        assertThat(cluster.division(fast).getInfo().getCurrentTerm()).isLessThan(term + 5);
    }

    @Test
    void aLeaderThatStopsHandsOverFirst() {
        cluster.handOver(leader);

        assertThat(cluster.division(leader).getInfo().isLeader()).isFalse();
        await("the successor is ready", () -> cluster.leader().isPresent());
        int successor = cluster.leader().orElseThrow();
        long term = latestTerm();
        cluster.stop(leader);
        assertThat(write(within(30))).isInstanceOf(Reply.Done.class);
        assertThat(cluster.division(successor).getInfo().getCurrentTerm()).isEqualTo(term);
    }

    @Test
    void aLeaderThatStopsHandsOverWhileAnotherVoterRestarts() {
        int restarting = (leader + 1) % ALL.size();
        cluster.stop(restarting);
        Deadline noticed = within(3);
        await("the leader misses it", () -> write(within(30)) != null && noticed.passed());

        cluster.handOver(leader);

        assertThat(cluster.division(leader).getInfo().isLeader()).isFalse();
    }

    @Test
    void aVoterWithAHungDiskIsReportedAsFailed() {
        int hung = (leader + 1) % ALL.size();
        resources.add(new SlowDisk(cluster.division(hung), Duration.ofSeconds(30)));
        Wire wire = connect(Map.of());

        await(
                "only that voter is in trouble",
                () ->
                        MemberSurvey.take(wire, addresses, within(2)).report().servers().stream()
                                .filter(server -> server.trouble().isPresent())
                                .map(server -> server.address())
                                .toList()
                                .equals(List.of(addresses.get(hung).toString())));
    }

    @Test
    void slowCommitsCauseNoCopiesAndNoConnections() throws Exception {
        for (int member : ALL) {
            resources.add(new SlowDisk(cluster.division(member), Duration.ofSeconds(2)));
        }
        Wire wire = connect(Map.of());
        client = new Submission(wire, addresses, Ticker.system());
        replicatedClock();
        ManagedChannel channel = wire.channel(addresses.get(leader)).orElseThrow();
        RaftLog log = cluster.division(leader).getRaftLog();
        long first = log.getNextIndex();

        for (int write = 0; write < 3; write++) {
            assertThat(write("slow", "x", within(30))).isInstanceOf(Reply.Done.class);
        }

        int copies = 0;
        for (long index = first; index < log.getNextIndex(); index++) {
            byte[] entry = log.get(index).getStateMachineLogEntry().getLogData().toByteArray();
            copies += RequestCodec.decode(entry).command() instanceof Command.Put ? 1 : 0;
        }
        assertThat(copies).isEqualTo(3);
        assertThat(wire.channel(addresses.get(leader))).containsSame(channel);
    }

    /** Each write follows the entry that announced the last one, so a heartbeat is 0.5 s away. */
    @Test
    void aWatchOnAFollowerDoesNotWaitForTheNextHeartbeat() {
        Wire wire = connect(Map.of());
        Address follower = addresses.get((leader + 1) % ALL.size());
        List<Duration> delays = new ArrayList<>();
        for (int round = 0; round < 11; round++) {
            long since = cluster.division(leader).getRaftLog().getNextIndex() - 1;
            byte[] poll = new Poll("/test", since, "watcher", 30_000).encode();
            var news = wire.send(follower, Wire.Way.MEMBER, poll, Duration.ofMinutes(1));
            write("config", "version " + round, within(30));
            long written = System.nanoTime();
            assertThat(news.join()).isInstanceOf(Wire.Answer.Content.class);
            delays.add(Duration.ofNanos(System.nanoTime() - written));
        }

        Collections.sort(delays);
        assertThat(delays.get(delays.size() / 2)).isLessThan(Duration.ofMillis(125));
    }

    /** The first requests of a new process can be slow. */
    private void awaitStableLeader() {
        await(
                "the group has kept a leader for 3 s",
                () -> catchThrowable(() -> assertThat(keepsItsLeader(3)).isTrue()) == null);
    }

    private Wire connect(Map<Address, Address> routes) {
        Wire wire = new Wire(Optional.empty(), routes);
        resources.add(wire);
        return wire;
    }

    private Reply write(Deadline deadline) {
        return write("key", "x", deadline);
    }

    private Reply write(String key, String value, Deadline deadline) {
        Command put =
                new Command.Put("/test", key, Optional.of(value), new Command.Condition.Always());
        return client.write(put, "write", deadline).reply();
    }

    private long replicatedClock() {
        return ((Reply.View) client.read(new Command.Read(""), "read", within(30)).reply()).now();
    }

    /** Writes for this long. No write may stall for longer than a lease allows. */
    private boolean keepsItsLeader(int seconds) {
        replicatedClock();
        long term = latestTerm();
        Deadline end = within(seconds);
        await(
                "the time is over",
                () -> write(within(LEASE_RESERVE_SECONDS)) instanceof Reply.Done && end.passed());
        return latestTerm() == term;
    }

    private long latestTerm() {
        return ALL.stream()
                .mapToLong(member -> cluster.division(member).getInfo().getCurrentTerm())
                .max()
                .orElseThrow();
    }
}
