package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.matriarch.conformance.Opening;
import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.conformance.server.ServerProcesses;
import io.matriarch.dcs.raft.MemberSurvey.Response;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of the voters, and recovery from a lost majority. */
@Tag("real")
@Tag("long")
class RaftAdminTest {
    private static final String WAITING = "is not a voter";
    private static final String REPLACED = "was replaced by a recovery";

    private InProcessCluster cluster;
    private Dcs client;
    private RaftAdmin admin;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new InProcessCluster(directory, 3);
        List.of(0, 1, 2).forEach(cluster::start);
        List.of(0, 1, 2).forEach(member -> cluster.awaitLog(member, "embedded Raft started"));
        client = Opened.patientMember(cluster.section(), "a");
        admin = new RaftAdmin(RaftSettings.of(cluster.section()));
        awaitReplication();
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            admin.close();
            client.close();
            cluster.close();
        }
    }

    @Test
    void threeVotersGrowToFiveAndShrinkToThreeWithoutAFailedWrite() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Integer> writes =
                CompletableFuture.supplyAsync(
                        () -> writeUntil(done), task -> new Thread(task).start());
        try {
            for (int expected = 3; expected < 5; expected++) {
                int member = cluster.startAnother();
                cluster.awaitLog(member, WAITING);
                assertThat(voters()).hasSize(expected);
                admin.add(address(member));
            }
            assertThat(voters()).hasSize(5);
            int leader = leader();
            int other = leader == 0 ? 1 : 0;
            admin.remove(address(leader));
            admin.remove(address(other));
            cluster.awaitLog(leader, "was removed from the Raft group");
            cluster.awaitLog(other, "was removed from the Raft group");
            assertThat(voters()).hasSize(3).doesNotContain(address(leader), address(other));
            cluster.stop(leader());
            write(EntryKind.CONFIG, "after the loss of the leader");
        } finally {
            done.set(true);
        }
        assertThat(writes.join()).isGreaterThan(10);
    }

    @Test
    void aClientFindsTheVotersThatItsConfigurationLacks() {
        int leader = leader();
        Section onlyLeader = RaftCluster.section(List.of(address(leader)), Map.of());
        try (Dcs dcs = Opened.patientMember(onlyLeader, "b")) {
            assertThat(config(dcs)).isEmpty();
            cluster.stop(leader);
            assertThat(config(dcs)).isEmpty();
        }
    }

    private int writeUntil(AtomicBoolean done) {
        int count = 0;
        while (!done.get()) {
            write(EntryKind.STATUS, "write " + ++count);
            ServerProcesses.pause();
        }
        return count;
    }

    @Test
    void unsafeChangesAreRefusedAndARemovedMemberStaysOut() throws Exception {
        Address unused = new Address("127.0.0.1", LoopbackPorts.free(1).get(0));
        assertThatThrownBy(() -> admin.add(unused)).hasMessageContaining("does not respond");
        assertThatThrownBy(() -> admin.remove(unused)).hasMessageContaining("not a Raft voter");
        voters().forEach(RaftAdminTest::assertRefusesRecovery);
        cluster.stop(2);
        awaitQuorum();
        assertThatThrownBy(() -> admin.remove(address(1)))
                .hasMessageContaining("the quorum would be lost");
        assertThatThrownBy(admin::survivors).hasMessageContaining("the majority is not lost");

        admin.remove(address(2));
        cluster.start(2);
        cluster.awaitLog(2, WAITING);
        cluster.stop(2);
        cluster.wipe(2);
        cluster.start(2);
        cluster.awaitLog(2, WAITING);
        assertThat(voters()).containsExactlyInAnyOrder(address(0), address(1));

        admin.add(address(2));
        cluster.stop(0);
        write(EntryKind.CONFIG, "with the vote of the returned member");
    }

    @Test
    void aFollowerThatReachesNobodyButReceivesCommitsRefusesARecovery() {
        int follower = (leader() + 1) % 3;
        cluster.stop(follower);
        cluster.startWithoutOutgoingRequests(follower);
        cluster.awaitLog(follower, "embedded Raft started");
        awaitReplication();
        assertRefusesRecovery(address(follower));
    }

    @Test
    void aVoterThatReturnsDuringTheQuorumCheckIsCounted() throws Exception {
        List<Address> voters = voters();
        cluster.stop(1);
        cluster.stop(2);
        try (Wire wire = new Wire(Optional.empty(), Map.of())) {
            FutureTask<Boolean> check =
                    new FutureTask<>(
                            () ->
                                    Recovery.findsQuorum(
                                            Optional.empty(), wire, voters, Opened.PATIENCE));
            new Thread(check).start();
            cluster.start(1);
            assertThat(check.get()).isTrue();
        }
    }

    /** Bypasses the CLI's own check. */
    private static void assertRefusesRecovery(Address member) {
        String group = GroupIdentity.ORIGINAL.successor(Instant.now()).toString();
        try (Wire wire = new Wire(Optional.empty(), Map.of())) {
            assertThat(
                            wire.admin()
                                    .control(member, ControlService.RECOVER, group, Opened.PATIENCE)
                                    .join())
                    .contains("the quorum is not lost");
        }
    }

    @Test
    void aRecoveryKeepsTheConfigurationAndEndsARevivedGroup() throws Exception {
        write(EntryKind.SYNC, "outdated");
        write(EntryKind.INITIALIZE, "7000");
        write(EntryKind.CONFIG, "kept");
        awaitReplication();
        List.of(0, 1, 2).forEach(cluster::stop);
        // After a restart without a quorum, the survivor has only its disk.
        cluster.start(0);
        cluster.awaitLog(0, "embedded Raft started");
        assertThat(admin.survivors()).containsExactly(address(0));
        recover(admin, address(0));
        assertThat(read().entries()).containsOnlyKeys(EntryKind.CONFIG, EntryKind.INITIALIZE);
        assertThat(config()).contains("kept");
        write(EntryKind.CONFIG, "new");

        // The lost members come back while they cannot reach the survivor.
        cluster.stop(0);
        List.of(1, 2).forEach(cluster::start);
        try (RaftAdmin unaware = new RaftAdmin(RaftSettings.of(cluster.section()))) {
            InProcessCluster.await("the old group is revived", () -> unaware.survey().hasQuorum());
        }
        try (Dcs misled = Opened.patientMember(cluster.section(), "b")) {
            assertThat(config(misled)).contains("kept");
            cluster.start(0);
            cluster.awaitLog(1, REPLACED);
            cluster.awaitLog(2, REPLACED);
            assertThat(config(misled)).contains("new");
        }
        cluster.awaitLog(1, WAITING);
        assertThat(voters()).containsExactly(address(0));

        admin.add(address(1));
        admin.add(address(2));
        cluster.stop(0);
        assertThat(config()).contains("new");
    }

    /** A clean stop writes a snapshot, which is all that a member applies without a quorum. */
    @Test
    void aRecoveryUsesTheLogOfACrashedSurvivorRatherThanAnOlderSnapshot() throws Exception {
        int fourth = cluster.startAnother();
        cluster.awaitLog(fourth, WAITING);
        admin.add(address(fourth));
        write(EntryKind.CONFIG, "outdated");
        awaitReplication();
        cluster.stop(0);
        write(EntryKind.CONFIG, "kept");
        cluster.crash(1);
        List.of(2, fourth).forEach(cluster::stop);
        List.of(0, 1).forEach(cluster::start);
        List.of(0, 1).forEach(member -> cluster.awaitLog(member, "embedded Raft started"));

        assertThat(admin.survivors()).containsExactly(address(1), address(0));
        recover(admin, address(1));
        assertThat(config()).contains("kept");
    }

    @Test
    void aSurvivorRejoinsThroughAVoterThatItsConfigurationLacks() throws Exception {
        int added = cluster.startAnother();
        cluster.awaitLog(added, WAITING);
        admin.add(address(added));
        awaitReplication();
        cluster.stop(1);
        cluster.stop(2);
        List<Address> survivors = List.of(address(0), address(added));
        try (RaftAdmin informed =
                new RaftAdmin(RaftSettings.of(RaftCluster.section(survivors, Map.of())))) {
            recover(informed, address(added));
            informed.add(address(0));
        }
        assertThat(voters()).containsExactlyInAnyOrderElementsOf(survivors);
    }

    /** Ratis lets a leader without a quorum step down only while it receives no requests. */
    @Test
    void aLeaderThatLostItsQuorumRecoversWhileAClientRetries() throws Exception {
        write(EntryKind.CONFIG, "kept");
        int leader = leader();
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> requests =
                CompletableFuture.runAsync(() -> readUntil(done), task -> new Thread(task).start());
        try {
            cluster.stop((leader + 1) % 3);
            cluster.stop((leader + 2) % 3);
            recover(admin, address(leader));
        } finally {
            done.set(true);
        }
        requests.join();
        assertThat(voters()).containsExactly(address(leader));
        assertThat(config()).contains("kept");
    }

    private void readUntil(AtomicBoolean done) {
        while (!done.get()) {
            // The reads fail while there is no quorum.
            catchThrowableOfType(
                    DcsException.class, () -> client.read(Opening.SCOPE, Opening.within(1)));
            ServerProcesses.pause();
        }
    }

    @Test
    void aRemovedMemberCannotReplaceTheGroup() throws Exception {
        write(EntryKind.CONFIG, "kept");
        admin.remove(address(2));
        cluster.awaitLog(2, WAITING);
        Section outdated = RaftCluster.section(List.of(address(2)), Map.of());
        try (RaftAdmin misled = new RaftAdmin(RaftSettings.of(outdated))) {
            assertThatThrownBy(() -> misled.recover(address(2), Instant.now()))
                    .hasMessageContaining("no longer a voter");
        }
        assertThat(config()).contains("kept");
    }

    @Test
    void aMemberThatWaitsToBeAddedCannotReplaceTheGroup() {
        int waiting = cluster.startAnother();
        cluster.awaitLog(waiting, WAITING);
        Section incomplete = RaftCluster.section(List.of(address(waiting)), Map.of());
        try (RaftAdmin misled = new RaftAdmin(RaftSettings.of(incomplete))) {
            assertThatThrownBy(() -> misled.recover(address(waiting), Instant.now()))
                    .hasMessageContaining("the quorum is not lost");
        }
        assertThat(voters()).containsExactlyInAnyOrder(address(0), address(1), address(2));
    }

    @Test
    void membersThatLostTheirDataAreSurvivorsToo() throws Exception {
        write(EntryKind.CONFIG, "kept");
        awaitReplication();
        cluster.stop(0);
        cluster.stop(1);
        cluster.wipe(0);
        cluster.start(0);
        cluster.awaitLog(0, "is waiting to join");
        assertThat(admin.survivors()).containsExactly(address(2), address(0));
        recover(admin, address(2));
        admin.add(address(0));
        assertThat(voters()).containsExactlyInAnyOrder(address(0), address(2));
        assertThat(config()).contains("kept");
    }

    @Test
    void aReplacementAndAVoterWithAnEmptyDiskNeedNoAdmission() throws Exception {
        cluster.stop(2);
        cluster.replace(2);
        cluster.awaitLog(2, "has joined the Raft group");
        cluster.stop(1);
        cluster.wipe(1);
        cluster.start(1);
        cluster.awaitLog(1, "has joined the Raft group");
        assertThat(voters()).containsExactlyInAnyOrder(address(0), address(1), address(2));
    }

    private Address address(int member) {
        return cluster.address(member);
    }

    private List<Address> voters() {
        return admin.survey().voters().stream().map(Response::address).toList();
    }

    private void awaitQuorum() {
        InProcessCluster.await("there is a quorum", () -> admin.survey().hasQuorum());
    }

    /** Waits until all voters have committed more than any of them has now. */
    private void awaitReplication() {
        awaitQuorum();
        long now =
                admin.survey().voters().stream()
                        .mapToLong(Response::commitIndex)
                        .max()
                        .orElseThrow();
        InProcessCluster.await(
                "all voters have caught up",
                () -> admin.survey().voters().stream().allMatch(v -> v.commitIndex() > now + 4));
    }

    private int leader() {
        List<Response> leaders = new ArrayList<>();
        InProcessCluster.await(
                "there is a leader",
                () ->
                        leaders.addAll(
                                admin.survey().voters().stream()
                                        .filter(Response::isLeader)
                                        .toList()));
        int member = 0;
        while (!address(member).equals(leaders.get(0).address())) {
            member++;
        }
        return member;
    }

    /** Waits as long as a daemon does by default, plus an election on a busy machine. */
    private void write(EntryKind kind, String text) {
        assertThat(
                        client.write(
                                        kind,
                                        Optional.of(Value.of(text)),
                                        Guard.any(),
                                        Opening.within(15))
                                .isApplied())
                .isTrue();
    }

    private Snapshot read() {
        return client.read(Opening.SCOPE, Opening.within(30));
    }

    private Optional<String> config() {
        return config(client);
    }

    private static Optional<String> config(Dcs dcs) {
        return dcs.read(Opening.SCOPE, Opening.within(30)).entry(EntryKind.CONFIG).map(Entry::text);
    }

    /** The last commit before the loss of the quorum can reach a survivor late, but only once. */
    private static void recover(RaftAdmin through, Address survivor) throws Exception {
        try {
            through.recover(survivor, Instant.now());
        } catch (RaftAdmin.Refusal e) {
            assertThat(e).hasMessageContaining("the quorum is not lost");
            through.recover(survivor, Instant.now());
        }
    }
}
