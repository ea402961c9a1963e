package io.matriarch.engine.simulation;

import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** All PostgreSQL instances and what flows between them. */
final class Fleet {
    private final World world;
    private final PermanentSlots permanentSlots;
    private final Network network;
    private final long bytesPerSecond;

    /** How often replication is looked at while nothing happens. */
    private static final Duration TICK = Duration.ofMillis(500);

    private static final String COPY = "copy of ";

    private final Map<String, Server> servers = new LinkedHashMap<>();
    private Optional<Server> elsewhere = Optional.empty();
    private Runnable afterSettling = () -> {};
    private Optional<DataImage> baseBackup = Optional.empty();
    private Optional<Fleet> neighbor = Optional.empty();
    private final WalArchive archive;
    private int systemIds;
    private long settledAt = -1;

    /**
     * @param bytesPerSecond what the clients of a primary write
     */
    Fleet(World world, Network network, long bytesPerSecond) {
        this.world = world;
        this.permanentSlots = new PermanentSlots(world);
        this.network = network;
        this.archive = new WalArchive(world);
        this.bytesPerSecond = bytesPerSecond;
        world.after(TICK, this::tick);
    }

    private void tick() {
        settle();
        world.after(TICK, this::tick);
    }

    Server add(String name) {
        Server server = new Server(world, name, this);
        servers.put(name, server);
        settledAt = -1;
        return server;
    }

    /** One of another site. It replicates like all others, and what it takes is no harm here. */
    Server addElsewhere(String name) {
        elsewhere = Optional.of(add(name));
        return elsewhere.get();
    }

    Optional<Server> elsewhere() {
        return elsewhere;
    }

    /** A copy of the standby runs without a daemon, and takes its name and its slot. */
    void startCopyOf(Server standby) {
        Server copy = new Server(world, standby.name(), this);
        copy.copyFrom(standby);
        copy.configure(true, standby.upstream());
        // The copy streams before the standby loses its connection, so the leader sees no gap.
        copy.launch(
                () ->
                        world.after(
                                Duration.ofSeconds(3),
                                () -> standby.tempo().slotTaken = copy.isAlive()));
        servers.put(COPY + standby.name(), copy);
    }

    void stopCopyOf(Server standby) {
        Optional.ofNullable(servers.remove(COPY + standby.name())).ifPresent(Server::crash);
        standby.tempo().slotTaken = false;
    }

    Optional<Server> find(String name) {
        Server own = servers.get(name);
        return own != null ? Optional.of(own) : neighbor.flatMap(other -> other.find(name));
    }

    /** These servers can also connect to those of another cluster. */
    void reach(Fleet other) {
        neighbor = Optional.of(other);
    }

    /** The named server, unless it has left the address in this URL. */
    Optional<Server> find(String name, String url) {
        return find(name).filter(server -> server.listensAt(url));
    }

    /** The server whose address the URL has. */
    Optional<Server> at(String url) {
        return find(URI.create(url).getHost().split("-")[0], url);
    }

    /** The newest base backup in the repository that all members share. */
    Optional<DataImage> baseBackup() {
        return baseBackup;
    }

    void storeBaseBackup(DataImage backup) {
        baseBackup = Optional.of(backup);
    }

    /** It stays empty unless servers use it. */
    WalArchive archive() {
        return archive;
    }

    Collection<Server> servers() {
        return servers.values();
    }

    Network network() {
        return network;
    }

    long bytesPerSecond() {
        return bytesPerSecond;
    }

    /** What initdb would draw. */
    String newSystemId() {
        systemIds++;
        return Long.toString(7_300_000_000_000_000_000L + systemIds);
    }

    /** Call before anything changes that replication depends on. */
    void settle() {
        if (settledAt == world.nanos()) {
            return;
        }
        settledAt = world.nanos();
        for (Server server : servers.values()) {
            server.settle();
        }
        afterSettling.run();
    }

    /** The task runs whenever replication has been brought up to date. */
    void afterSettling(Runnable task) {
        afterSettling = task;
    }

    void lostUpstream(Server gone) {
        for (Server server : servers.values()) {
            if (server.streamsFrom(gone)) {
                server.upstreamLost();
            }
        }
    }

    void drainTo(Server stopping) {
        for (Server server : servers.values()) {
            server.drainFrom(stopping);
        }
    }

    String describe() {
        return servers.values().stream().map(Server::describe).collect(Collectors.joining(", "));
    }

    long writers() {
        long writers = 0;
        for (Server server : servers.values()) {
            if (server.takesWrites() && server != elsewhere.orElse(null)) {
                writers++;
            }
        }
        return writers;
    }

    PermanentSlots permanentSlots() {
        return permanentSlots;
    }
}
