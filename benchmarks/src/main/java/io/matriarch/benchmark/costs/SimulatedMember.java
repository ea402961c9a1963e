package io.matriarch.benchmark.costs;

import io.matriarch.daemon.wiring.DecisionLane;
import io.matriarch.daemon.wiring.StoreLanes;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.plugin.DcsProviders;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.Journal;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.PostgresPorts;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.WalOffer;
import io.matriarch.engine.shell.HaMember;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsListener;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A member as the daemon runs it: the real shell on its own lanes, and a connection of its own to
 * the real store. Only PostgreSQL and the REST API are missing.
 */
final class SimulatedMember implements AutoCloseable, ObservedDcs.Observer {
    private static final int END_SECONDS = 30;

    private final String name;
    private final SimulatedCluster cluster;
    private final Traffic traffic;
    private final DecisionLane lane = new DecisionLane();
    private final StandInPostgres postgres;
    private final Dcs dcs;
    private final StoreLanes lanes;
    private final HaMember member;
    private volatile DcsListener listener = hint -> {};

    private SimulatedMember(
            String name, SimulatedCluster cluster, DcsProviders providers, Section store) {
        this.name = name;
        this.cluster = cluster;
        this.traffic = cluster.traffic();
        this.postgres = new StandInPostgres(lane, cluster.wal());
        DcsConfig config =
                new DcsConfig(
                        cluster.scope(), Optional.of(name), store, DcsSettings.defaults(), lane);
        this.dcs = new ObservedDcs(providers.open(config, hint -> listener.changed(hint)), this);
        this.lanes = new StoreLanes(dcs, cluster.scope(), lane);
        this.member =
                new HaMember(
                        startupConfig(),
                        () -> false,
                        lane,
                        lanes,
                        new PostgresPorts(postgres, postgres, postgres, postgres),
                        new Peers(),
                        new Journal.InMemory());
    }

    static SimulatedMember start(
            String name, SimulatedCluster cluster, DcsProviders providers, Section store) {
        SimulatedMember made = new SimulatedMember(name, cluster, providers, store);
        made.listener = made::hinted;
        made.member.start();
        return made;
    }

    /** The backend is opened separately, so the DCS section has no effect. */
    private EffectiveConfig startupConfig() {
        String yaml =
                """
                name: '%s'
                scope: '%s'
                restapi: {listen: '192.168.100.100:8008'}
                etcd3: {host: '127.0.0.1:2379'}
                bootstrap: {dcs: {}}
                postgresql: {listen: '192.168.100.100:5432', data_dir: /data, use_pg_rewind: true}
                """
                        .formatted(name, cluster.scope().name());
        return EffectiveConfig.atStartup(
                ConfigLoader.load(Optional.empty(), ConfigLoader.inline(yaml), false).config(),
                Map.of());
    }

    private void hinted(Set<EntryKind> hint) {
        traffic.hint();
        if (hint.isEmpty() || hint.contains(EntryKind.LEADER)) {
            cluster.hinted(name, System.nanoTime());
        }
        member.changed(hint);
    }

    /** They answer at once; failsafe mode is off, so nobody asks for more. */
    private final class Peers implements PeerPort {
        @Override
        public void probe(Member peer, Duration budget, Consumer<Optional<PeerStatus>> to) {
            Optional<PeerStatus> answer = cluster.peerStatus(peer.name());
            answer(() -> to.accept(answer));
        }

        @Override
        public void offerWal(
                Member standby, WalOffer offer, Duration budget, Consumer<Optional<String>> to) {
            answer(() -> to.accept(Optional.of("it does not respond")));
        }

        @Override
        public void plead(
                String apiUrl, FailsafeQuestion question, Duration budget, Consumer<Word> to) {
            answer(() -> to.accept(Word.NONE));
        }

        private void answer(Runnable told) {
            Scheduler here = lane;
            here.execute(told);
        }
    }

    Optional<PeerStatus> peerStatus() {
        return postgres.peerStatus();
    }

    MemberReport report() {
        return member.report();
    }

    @Override
    public void read(Snapshot snapshot) {
        traffic.read();
        snapshot.leader().ifPresent(leader -> cluster.read(name, leader, System.nanoTime()));
    }

    @Override
    public void taken() {
        cluster.taken(name, System.nanoTime());
    }

    @Override
    public void released() {
        cluster.released(name, System.nanoTime());
    }

    @Override
    public void failed() {
        traffic.failure();
    }

    /** Ends it in good order, as SIGTERM does: a leader gives the lease up. */
    void shutDown() throws InterruptedException {
        try {
            member.shutdown().toCompletableFuture().get(END_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(name + " did not stop: " + e, e);
        }
        close();
    }

    /** As a lost node: nothing is given up. */
    @Override
    public void close() {
        lane.close();
        lanes.close();
        dcs.close();
    }
}
