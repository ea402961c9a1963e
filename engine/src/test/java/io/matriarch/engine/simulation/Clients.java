package io.matriarch.engine.simulation;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Clients that write to every primary, and enter each acknowledgement in the ledger. They connect
 * to a new cluster only after its bootstrap has finished.
 */
final class Clients implements Observer {
    private final Cluster cluster;
    private final CommitLedger ledger;
    private final SynchronousPromise promise;
    private final UnfencedPrimaries unfenced;
    private final LogicalConsumer consumer;
    private final Map<Node, Session> sessions = new HashMap<>();

    /**
     * The connection to one primary, which lasts until that primary stops or its postmaster dies.
     */
    private static final class Session {
        private long openedAt;
        private long acknowledged;
        private boolean deposed;
        private Optional<Assumption> wroteUnfenced = Optional.empty();
    }

    Clients(
            Cluster cluster,
            CommitLedger ledger,
            SynchronousPromise promise,
            UnfencedPrimaries unfenced,
            LogicalConsumer consumer) {
        this.consumer = consumer;
        this.cluster = cluster;
        this.ledger = ledger;
        this.promise = promise;
        this.unfenced = unfenced;
    }

    /** Connects if the member has become a primary, and returns true in that case. */
    boolean connectIfNewPrimary(Node node) {
        Server server = node.server();
        if (server.phase() != Server.Phase.PRIMARY) {
            if (server.phase() != Server.Phase.DRAINING && !server.isRestartingBackends()) {
                sessions.remove(node);
            }
            return false;
        }
        if (server.isBootstrapping() || sessions.containsKey(node)) {
            return false;
        }
        Session session = new Session();
        session.acknowledged = server.received();
        session.openedAt = server.received();
        session.deposed = cluster.store().holder().filter(node.name()::equals).isEmpty();
        sessions.put(node, session);
        return true;
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        if (operation.proves() > 0) {
            sessions.forEach((primary, session) -> session.deposed = primary != node);
        }
    }

    /** Why this primary could write on while another member had the lease, if it did. */
    Optional<Assumption> wroteUnfenced(Node primary) {
        return Optional.ofNullable(sessions.get(primary)).flatMap(s -> s.wroteUnfenced);
    }

    /** Call whenever replication has advanced. */
    void collectAcknowledgements() {
        for (Node node : cluster.nodes()) {
            Session session = sessions.get(node);
            if (session != null && node.server().takesWrites()) {
                collect(node, session);
                consumer.stream(node, session.openedAt);
            }
        }
    }

    private void collect(Node node, Session session) {
        Server server = node.server();
        long confirmed =
                Math.min(
                        server.received(),
                        server.commits().confirmedNow(server.received(), server.standbys()));
        Optional<Assumption> reason = session.deposed ? unfenced.reason(node) : Optional.empty();
        if (reason.isPresent()) {
            session.wroteUnfenced = reason;
        }
        if (confirmed > session.acknowledged) {
            ledger.record(
                    node,
                    session.acknowledged,
                    confirmed,
                    new CommitLedger.Conditions(
                            server.commits().names(), promise.current(), reason));
            session.acknowledged = confirmed;
        }
    }
}
