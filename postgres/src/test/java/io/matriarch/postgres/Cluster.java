package io.matriarch.postgres;

import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.port.LocalState;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.spi.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What a store would show of a cluster that a test leads by hand. */
public final class Cluster {
    public final Map<String, Lsn> positions = new TreeMap<>();
    private final TreeMap<String, Member> members = new TreeMap<>();
    private final List<String> retained = new ArrayList<>();
    private Optional<Node> leader;
    private Optional<ArchiveProgress> archive = Optional.empty();
    private Optional<List<HistoryLine>> history = Optional.empty();

    public Cluster(Node leader) {
        leads(leader);
    }

    public void leads(Node next) {
        leader = Optional.of(next);
        members.put(next.name, next.member(Role.PRIMARY));
    }

    public void losesLeader() {
        leader = Optional.empty();
    }

    public Cluster with(String member) {
        members.put(member, Member.named(member));
        return this;
    }

    public Cluster with(Node member) {
        members.put(member.name, member.member(Role.REPLICA));
        return this;
    }

    public Cluster retaining(String slot) {
        retained.add(slot);
        return this;
    }

    /** The leader publishes where its slots are, as its daemon would. */
    public void publish() {
        Node primary = leader.orElseThrow();
        primary.observe()
                .status()
                .ifPresent(
                        status -> {
                            positions.clear();
                            positions.putAll(status.slots());
                            positions.put(primary.name, status.position());
                        });
    }

    /** The leader publishes its timeline and its history file, as Patroni would. */
    public void publishTimeline() throws IOException {
        Node primary = leader.orElseThrow();
        int timeline = Standbys.status(primary).timeline();
        members.put(primary.name, Node.member(primary.name, primary.url(), Role.PRIMARY, timeline));
        history = Optional.of(HistoryFile.read(primary.data(), timeline, primary.name));
    }

    /** This primary leads, and publishes its timeline and the progress of the archive. */
    public void publishArchive(Node primary, LocalState state) {
        leader = Optional.of(primary);
        int timeline = state.status().orElseThrow().timeline();
        members.put(primary.name, Node.member(primary.name, primary.url(), Role.PRIMARY, timeline));
        archive = state.archive().after(archive);
    }

    public Optional<ArchiveProgress> archive() {
        return archive;
    }

    public void apply(Node node, Map<String, Object> document) {
        node.apply(DynamicConfig.settings(new TreeMap<>(document)).settings(), Optional.of(view()));
    }

    private ClusterView view() {
        return new ClusterView(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                leader.map(node -> node.name),
                members,
                Optional.empty(),
                Optional.empty(),
                SyncState.NONE,
                Optional.empty(),
                history,
                new ClusterStatus(
                        Lsn.ZERO,
                        positions,
                        retained,
                        Optional.empty(),
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        LogicalSlots.NONE,
                        Optional.empty(),
                        Optional.empty(),
                        archive),
                Map.of(),
                Snapshot.empty(System.nanoTime()));
    }
}
