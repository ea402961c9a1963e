package io.matriarch.engine.simulation;

import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.WalOffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Asks other daemons over the network; a frozen one accepts and does not answer. */
final class ModelPeers implements PeerPort {

    private final World world;
    private final Cluster cluster;
    private final Node node;
    private final DaemonLane lane;

    ModelPeers(World world, Cluster cluster, Node node, DaemonLane lane) {
        this.world = world;
        this.cluster = cluster;
        this.node = node;
        this.lane = lane;
    }

    @Override
    public void probe(Member member, Duration budget, Consumer<Optional<PeerStatus>> to) {
        Optional<Node> peer =
                cluster.find(member.name())
                        .or(() -> member.apiUrl().flatMap(this::at))
                        .filter(p -> member.apiUrl().filter(p.server()::listensAt).isPresent());
        RandomStream latency = node.noise("REST probe");
        long there = latency.millis(1, 15);
        long back = latency.chance(0.02) ? latency.millis(20, 1_500) : latency.millis(1, 15);
        boolean silent = peer.filter(this::reaches).isEmpty();
        if (silent) {
            unanswered(budget, to);
            return;
        }
        world.after(there, () -> asked(peer.get(), budget.minusNanos(there), back, to));
    }

    @Override
    public void offerWal(
            Member standby, WalOffer offer, Duration budget, Consumer<Optional<String>> to) {
        node.reaches(HandoverStep.OFFERING_WAL);
        AtomicBoolean told = new AtomicBoolean();
        lane.after(budget, () -> tell(told, Optional.of("it does not respond"), to));
        cluster.find(standby.name())
                .filter(peer -> standby.apiUrl().filter(peer.server()::listensAt).isPresent())
                .filter(this::reaches)
                .ifPresent(
                        peer ->
                                world.after(
                                        node.noise("WAL offer").millis(1, 15),
                                        () -> offered(peer, offer, it -> tell(told, it, to))));
    }

    private void offered(Node peer, WalOffer offer, Consumer<Optional<String>> to) {
        Optional<MemberControl> control = peer.control();
        if (control.isPresent()) {
            control.get().fetchWal(offer).thenAccept(reply -> confirm(peer, reply, to));
        } else if (!peer.isLost()) {
            confirm(peer, new MemberControl.Reply(503, "connection refused"), to);
        }
    }

    private void confirm(Node peer, MemberControl.Reply reply, Consumer<Optional<String>> to) {
        if (!cluster.network().passes(peer.name(), node.name())) {
            return;
        }
        lane.timer(
                node.noise("WAL offer").millis(1, 15),
                () -> {
                    if (reply.status() == 200) {
                        node.reaches(HandoverStep.CONFIRMED);
                    }
                    to.accept(Optional.of(reply.body()).filter(any -> reply.status() != 200));
                });
    }

    /** A question that reaches a frozen daemon is answered when it thaws, to nobody. */
    @Override
    public void plead(
            String apiUrl, FailsafeQuestion question, Duration budget, Consumer<Word> to) {
        AtomicBoolean told = new AtomicBoolean();
        lane.after(budget, () -> tell(told, Word.NONE, to));
        Optional<Node> peer = at(apiUrl);
        if (peer.filter(this::reaches).isPresent()) {
            RandomStream latency = node.noise("failsafe request");
            long there =
                    latency.chance(0.02) ? node.hiccup(latency, 20, 4_000) : latency.millis(1, 15);
            world.after(there, () -> hear(peer.get(), question, word -> tell(told, word, to)));
        }
    }

    private boolean reaches(Node peer) {
        return cluster.network().passes(node.name(), peer.name())
                && !peer.server().tempo().restApiBlocked;
    }

    private Optional<Node> at(String apiUrl) {
        return cluster.fleet().at(apiUrl).map(Server::name).flatMap(cluster::find);
    }

    private static <T> void tell(AtomicBoolean told, T word, Consumer<T> to) {
        if (!told.getAndSet(true)) {
            to.accept(word);
        }
    }

    private void hear(Node peer, FailsafeQuestion question, Consumer<Word> to) {
        peer.failsafe(question, reply -> reply(peer, question, reply, to));
    }

    private void reply(
            Node peer, FailsafeQuestion question, MemberControl.Reply reply, Consumer<Word> to) {
        boolean agreed = reply.status() == 200;
        if (!agreed) {
            world.trace(peer.name(), "to " + question.leader() + ": " + reply.body());
        }
        if (agreed) {
            // Patroni relies on it for a whole ttl. Matriarch's clock may run 1% slow.
            long lasts =
                    question.reliance()
                            .map(it -> (long) (it.toNanos() / 0.99))
                            .orElseGet(() -> node.setting("ttl"));
            cluster.agrees(peer, question.leader(), world.nanos() + lasts);
        }
        if (cluster.network().passes(peer.name(), node.name())) {
            Word word =
                    agreed
                            ? new Word(
                                    true,
                                    "",
                                    Optional.of(new Lsn(peer.server().reportedPosition())),
                                    !peer.isPeer())
                            : Word.refusal("answers: " + reply.body());
            lane.timer(node.noise("failsafe reply").millis(1, 15), () -> to.accept(word));
        }
    }

    private void asked(Node peer, Duration left, long back, Consumer<Optional<PeerStatus>> to) {
        if (back > left.toNanos()) {
            node.getsLateResponse(peer);
        }
        boolean hears = peer.lane().filter(DaemonLane::isFrozen).isEmpty();
        if (!hears
                || back > left.toNanos()
                || !cluster.network().passes(peer.name(), node.name())) {
            unanswered(left, to);
            return;
        }
        Optional<PeerStatus> answer = peer.isDaemonRunning() ? status(peer) : Optional.empty();
        lane.timer(back, () -> to.accept(answer));
    }

    private void unanswered(Duration budget, Consumer<Optional<PeerStatus>> to) {
        lane.after(budget.isNegative() ? Duration.ZERO : budget, () -> to.accept(Optional.empty()));
    }

    private Optional<PeerStatus> status(Node peer) {
        Server server = peer.server();
        Optional<ElectionReport> election = node.isPeer() ? Optional.empty() : election(peer);
        if (election.isEmpty() && !server.isUp() && (server.isAlive() || peer.isRestarting())) {
            return Optional.empty();
        }
        if (!server.isUp()) {
            return Optional.of(
                    new PeerStatus(
                            false,
                            false,
                            Lsn.ZERO,
                            Lsn.ZERO,
                            0,
                            peer.options().tags(),
                            false,
                            peer.isPeer(),
                            election,
                            List.of()));
        }
        boolean primary = server.phase() == Server.Phase.PRIMARY || opensWithoutLease(peer);
        return Optional.of(
                new PeerStatus(
                        true,
                        primary,
                        primary ? Lsn.ZERO : new Lsn(server.reportedPosition()),
                        primary ? Lsn.ZERO : new Lsn(server.replayed()),
                        server.shownTimeline().number(),
                        peer.options().tags(),
                        node.isPeer() && tellsPatroniThatItCannotLead(peer),
                        peer.isPeer(),
                        election,
                        List.of()));
    }

    private static boolean tellsPatroniThatItCannotLead(Node peer) {
        return peer.control().filter(c -> c.report().cannotLead()).isPresent();
    }

    /** As the REST API makes it, from the last decision and a new observation. */
    private static Optional<ElectionReport> election(Node peer) {
        Server server = peer.server();
        Optional<MemberReport> report = peer.control().map(MemberControl::report);
        return report.flatMap(MemberReport::election)
                .map(
                        last ->
                                last.with(
                                        Optional.of(server.wal()).filter(any -> server.isUp()),
                                        Optional.of(server.slotStatus())
                                                .filter(any -> server.isUp()),
                                        report.get().holdsLease()
                                                || last.mayWrite() && server.isAlive()));
    }

    private static boolean opensWithoutLease(Node peer) {
        return peer.control().filter(c -> c.report().opensWithoutLease()).isPresent();
    }
}
