package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.matriarch.conformance.Opening;
import io.matriarch.conformance.proxy.FaultProxy;
import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.conformance.server.ServerProcesses;
import io.matriarch.dcs.raft.machine.Command;
import io.matriarch.dcs.raft.machine.Reply;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.LoggerFactory;

/**
 * Raft members on loopback that run in the test's process. They start much faster than those of
 * {@link RaftCluster}, but cannot be frozen or killed.
 */
final class InProcessCluster implements AutoCloseable {
    private static final String PATH = "/test";

    private final Path directory;
    private final List<Address> addresses = new ArrayList<>();
    private final Map<Integer, Address> bindAddresses = new HashMap<>();
    private final Map<Integer, StoreMember> running = new HashMap<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.matriarch.dcs.raft");
    private final AppenderBase<ILoggingEvent> appender =
            new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent event) {
                    log.add(event.getFormattedMessage());
                }
            };

    /** Starts nothing yet. */
    InProcessCluster(Path directory, int members) {
        this.directory = directory;
        LoopbackPorts.free(members).forEach(port -> addresses.add(new Address("127.0.0.1", port)));
        appender.start();
        logger.addAppender(appender);
    }

    Address address(int member) {
        return addresses.get(member);
    }

    /** For clients. */
    Section section() {
        return RaftCluster.section(addresses, Map.of());
    }

    /** The member lists all other addresses as its partners. */
    void start(int member) {
        start(member, Map.of());
    }

    /** The member's own requests reach nobody, but Raft replication still reaches the member. */
    void startWithoutOutgoingRequests(int member) {
        int closed = LoopbackPorts.free(1).get(0);
        List<String> routes = addresses.stream().map(to -> to + "=127.0.0.1:" + closed).toList();
        start(member, Map.of("routes", String.join(",", routes)));
    }

    /** All connections to a member go through its proxy. The caller closes the proxies. */
    FaultProxy[] startAllBehindProxies() {
        FaultProxy[] proxies = new FaultProxy[addresses.size()];
        for (int member = 0; member < proxies.length; member++) {
            Address port = address(member);
            bindAddresses.put(member, port);
            proxies[member] = FaultProxy.before(new InetSocketAddress(port.host(), port.port()));
            addresses.set(member, new Address(port.host(), proxies[member].address().getPort()));
        }
        for (int member = 0; member < proxies.length; member++) {
            start(member);
        }
        return proxies;
    }

    /** Ratis's view of a running member that has joined the group. */
    RaftServer.Division division(int member) {
        try {
            return running.get(member).server().orElseThrow().getDivision(Group.ID);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The running member that leads in the latest term. */
    Optional<Integer> leader() {
        return running.keySet().stream()
                .filter(member -> division(member).getInfo().isLeaderReady())
                .max(Comparator.comparing(member -> division(member).getInfo().getCurrentTerm()));
    }

    private void start(int member, Map<String, String> more) {
        Address self = address(member);
        log.removeIf(line -> line.contains(self.toString()));
        List<Address> partners = addresses.stream().filter(other -> !other.equals(self)).toList();
        Map<String, String> own = new HashMap<>(more);
        own.put("self_addr", self.toString());
        own.put("bind_addr", bindAddresses.getOrDefault(member, self).toString());
        own.put("data_dir", data(member).toString());
        RaftSettings settings = RaftSettings.of(RaftCluster.section(partners, own));
        Wire wire = new Wire(Optional.empty(), settings.routes());
        running.put(member, StoreMember.open(settings, Optional.empty(), wire));
    }

    /** Starts one more member, and returns its number. */
    int startAnother() {
        addresses.add(new Address("127.0.0.1", LoopbackPorts.free(1).get(0)));
        start(addresses.size() - 1);
        return addresses.size() - 1;
    }

    /** Starts a member with a new address in place of a stopped one. */
    void replace(int member) {
        addresses.set(member, new Address("127.0.0.1", LoopbackPorts.free(1).get(0)));
        start(member);
    }

    /** What a daemon does before it stops. */
    void handOver(int member) {
        running.get(member).handOver(patience());
    }

    /** Returns when the member has released its port and its directory. */
    void stop(int member) {
        StoreMember stopped = running.remove(member);
        Optional<RaftServer> server = stopped.server();
        stopped.close();
        // On a busy machine, close() returns before the server has ended.
        server.ifPresent(
                ending ->
                        await(
                                "the server has ended",
                                () -> ending.getLifeCycleState() == LifeCycle.State.CLOSED));
    }

    /**
     * Stops the member and leaves its files as they were while it ran. A clean stop would write a
     * snapshot and purge the log.
     */
    void crash(int member) throws IOException {
        Path image = directory.resolve("image");
        copy(data(member), image);
        stop(member);
        wipe(member);
        Files.move(image, data(member));
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    /** Deletes the data of a stopped member. */
    void wipe(int member) throws IOException {
        try (Stream<Path> files = Files.walk(data(member))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** The member's subdirectory of its {@code raft.data_dir}. */
    Path folder(int member) {
        return data(member).resolve(Group.id(address(member)).toString());
    }

    /** The directory with the log and the snapshots, for a group that was never recovered. */
    Path groupDirectory(int member) {
        return folder(member).resolve(GroupIdentity.ORIGINAL.toString());
    }

    /** Makes a running member write a snapshot and purge its closed segments. */
    void takeSnapshot(int member) throws IOException {
        RaftServer server = running.get(member).server().orElseThrow();
        SnapshotManagementRequest request =
                SnapshotManagementRequest.newCreate(
                        ClientId.randomId(), server.getId(), Group.ID, 1, 60_000, 1);
        assertThat(server.snapshotManagement(request).isSuccess()).isTrue();
    }

    /** Writes a key through the Raft leader. */
    void put(String key) {
        Command put = new Command.Put(PATH, key, Optional.of(key), new Command.Condition.Always());
        try (Wire wire = new Wire(Optional.empty(), Map.of())) {
            new Submission(wire, addresses, Ticker.system()).write(put, "write", patience());
        }
    }

    /** Reads the keys of {@link #put} through the Raft leader. */
    List<String> keys() {
        try (Wire wire = new Wire(Optional.empty(), Map.of())) {
            Submission raft = new Submission(wire, addresses, Ticker.system());
            Reply reply = raft.read(new Command.Read(PATH), "read", patience()).reply();
            return ((Reply.View) reply).entries().stream().map(Reply.Found::key).toList();
        }
    }

    /** Waits until a running member has applied this key. */
    void awaitKey(int member, String key) {
        await(address(member) + " has received the key " + key, () -> hasReceived(member, key));
        long last = division(member).getRaftLog().getNextIndex() - 1;
        await(
                address(member) + " has applied the key " + key,
                () -> division(member).getInfo().getLastAppliedIndex() >= last);
    }

    private boolean hasReceived(int member, String key) {
        RaftServer.Division division = division(member);
        try {
            return RatisMachine.of(division)
                    .stateAtEndOf(division.getRaftLog())
                    .values(List.of(key))
                    .getOrDefault(PATH, Map.of())
                    .containsKey(key);
        } catch (IOException e) {
            // A snapshot is replacing the log. The caller polls.
            return false;
        }
    }

    private static Deadline patience() {
        return Opening.within(180);
    }

    private Path data(int member) {
        return directory.resolve("member" + member);
    }

    /** Waits for a message about this member, logged since its last start. */
    void awaitLog(int member, String text) {
        String address = address(member).toString();
        await(
                address + " has logged: " + text,
                () -> log.stream().anyMatch(line -> line.contains(address) && line.contains(text)));
    }

    static void await(String what, BooleanSupplier condition) {
        Deadline deadline = patience();
        while (!condition.getAsBoolean()) {
            assertThat(deadline.passed()).as("timed out waiting until " + what).isFalse();
            ServerProcesses.pause();
        }
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::stop);
        logger.detachAppender(appender);
    }
}
