package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.SyncState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a snapshot was too recent for any member to notice. It derives the floor from the
 * ledger and the renewals, and does not read the floor that the leader really published.
 */
final class RestoredSnapshots implements Observer {
    /** Beyond loop_wait, how old the status query may be that a renewal reports. */
    private static final long QUERY_AGE = Duration.ofSeconds(5).toNanos();

    private static final long SAMPLE = Duration.ofSeconds(1).toNanos();

    private final Cluster cluster;
    private final CommitLedger ledger;
    private final List<Restore> restores = new ArrayList<>();
    private final Deque<Acknowledged> samples = new ArrayDeque<>();
    private final Map<Node, Data> present = new HashMap<>();
    private final Map<Node, List<Data>> erased = new HashMap<>();
    private Optional<WalEnd> floor = Optional.empty();
    private long publishedAt;
    private long sampledAt;

    /**
     * @param listed /sync named the member as the leader or as a standby
     * @param before the WAL that the snapshot replaced, and that of erased data with the same ID
     */
    private record Restore(Node node, long at, boolean listed, List<WalEnd> before, WalEnd after) {
        boolean hadCommitsAfter(CommitLedger.Batch batch, long position) {
            return before.stream().anyMatch(wal -> wal.extentOn(batch.branch) > position);
        }
    }

    private record Data(Optional<String> memberId, WalEnd wal) {}

    private record Acknowledged(Node primary, long at, WalEnd wal) {}

    RestoredSnapshots(Cluster cluster, CommitLedger ledger) {
        this.cluster = cluster;
        this.ledger = ledger;
    }

    /** Call after each event. */
    void update(Optional<Node> primary) {
        cluster.nodes().forEach(this::trackData);
        long now = cluster.world().nanos();
        if (now - sampledAt < SAMPLE) {
            return;
        }
        sampledAt = now;
        if (primary.filter(it -> waitsForListedStandby(it) && !failsToReadDcs(it)).isEmpty()) {
            samples.clear();
            return;
        }
        ledger.acknowledgedBy(primary.get())
                .ifPresent(wal -> samples.addLast(new Acknowledged(primary.get(), now, wal)));
    }

    /** A snapshot brings back the member's old ID, also after a reinitialization or a lost disk. */
    private void trackData(Node node) {
        Server server = node.server();
        if (server.hasData()) {
            present.put(node, new Data(memberId(server.termFile()), WalEnd.of(server)));
        } else if (present.containsKey(node)) {
            erased.computeIfAbsent(node, any -> new ArrayList<>()).add(present.remove(node));
        }
    }

    private static Optional<String> memberId(Optional<Server.TermFile> file) {
        return file.map(Server.TermFile::memberId);
    }

    private boolean waitsForListedStandby(Node primary) {
        return primary.server().commits().enforced() && !syncKey().voters().isEmpty();
    }

    private static boolean failsToReadDcs(Node primary) {
        return primary.control().filter(it -> it.report().view().isEmpty()).isPresent();
    }

    private SyncState syncKey() {
        return ClusterCodec.view(cluster.store().snapshot()).sync();
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        if (operation.proves() == 0 || node.isPeer()) {
            return;
        }
        long known = operation.sentAt() - node.setting("loop_wait") - QUERY_AGE;
        while (!samples.isEmpty() && samples.getFirst().at() <= known) {
            Acknowledged sample = samples.removeFirst();
            if (sample.primary() == node && node.server().phase() == Server.Phase.PRIMARY) {
                floor = Optional.of(sample.wal());
                publishedAt = cluster.world().nanos();
            }
        }
    }

    @Override
    public void restoresSnapshot(Node node, DataImage snapshot) {
        SyncState sync = syncKey();
        boolean listed =
                sync.isVoter(node.name()) || sync.leader().equals(Optional.of(node.name()));
        List<WalEnd> before = new ArrayList<>(List.of(WalEnd.of(node.server())));
        erased.getOrDefault(node, List.of()).stream()
                .filter(data -> data.memberId().equals(memberId(snapshot.daemonFiles().term())))
                .forEach(data -> before.add(data.wal()));
        restores.add(new Restore(node, cluster.world().nanos(), listed, before, snapshot.wal()));
        samples.removeIf(sample -> sample.primary() == node);
    }

    /** A primary that was allowed to lack commits resets the floor. */
    void judged(WalEnd primary) {
        floor = floor.filter(primary::contains);
    }

    /** Whether a recent snapshot took commits after this position from a member that owed them. */
    boolean explainsLoss(CommitLedger.Batch batch, long kept) {
        Optional<WalEnd> published =
                floor.filter(any -> cluster.store().rolledBackAt() < publishedAt);
        return restores.stream()
                .filter(restore -> restore.at() >= batch.firstAt && owes(restore, batch))
                .filter(restore -> restore.hadCommitsAfter(batch, kept))
                .filter(restore -> batch.missingIn(restore.after()).isPresent())
                .anyMatch(restore -> published.map(restore.after()::contains).orElse(true));
    }

    private static boolean owes(Restore restore, CommitLedger.Batch batch) {
        return restore.listed()
                || restore.node() == batch.writer
                || batch.conditions.names().names().contains(restore.node().name());
    }
}
