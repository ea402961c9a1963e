package io.matriarch.engine.shell;

import io.matriarch.engine.decide.loop.Event;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.PostgresPorts;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.spi.Lease;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the core's effects through the ports. Their results come back as events. */
final class EffectRunner {

    private static final Logger LOG = LoggerFactory.getLogger(HaMember.class);

    final PoolerSlot poolers = new PoolerSlot(this::poolersPaused);

    private final PostgresPorts postgres;
    private final PeerPort peers;
    private final Scheduler scheduler;
    private final Inputs inputs;
    private final LeaseGuard lease;
    private final Bookkeeper books;
    private final DcsWriter dcs;
    private final Loop loop;

    private final Map<Long, CompletableFuture<Reply>> clients = new HashMap<>();
    private long lastRequestId;

    EffectRunner(Ports ports, Inputs inputs, LeaseGuard lease, Bookkeeper books, Loop loop) {
        this.postgres = ports.postgres();
        this.peers = ports.peers();
        this.scheduler = ports.scheduler();
        this.inputs = inputs;
        this.lease = lease;
        this.books = books;
        this.dcs = new DcsWriter(ports.scheduler(), inputs, lease, loop);
        this.loop = loop;
    }

    /** Returns the ID under which the client gets its response. */
    long register(CompletableFuture<Reply> client) {
        clients.put(++lastRequestId, client);
        return lastRequestId;
    }

    /**
     * @param basis the situation that the effect was decided in, if the event had one
     */
    void run(Effect effect, Optional<Situation> basis, Runnable onSuccess) {
        if (effect instanceof Effect.OnPostgres local) {
            onPostgres(local, onSuccess);
        } else if (effect instanceof Effect.OnDcs write) {
            dcs.run(write, basis.orElseThrow(), onSuccess);
        } else if (effect instanceof Effect.WriteHistory history) {
            books.adoptHistory(basis.orElseThrow().cluster(), history.lines());
        } else if (effect instanceof Effect.Probe probe) {
            probe(probe.members(), basis.orElseThrow());
        } else if (effect instanceof Effect.ProbeServers probe) {
            for (String name : probe.members()) {
                inputs.peers.askServer(name, basis.orElseThrow().serverAddress(name).orElseThrow());
            }
        } else if (effect instanceof Effect.OfferWal offer) {
            offerWal(offer, basis.orElseThrow());
        } else if (effect instanceof Effect.AskMembers ask && ask.again()) {
            lease.failsafe.askAgain();
        } else if (effect instanceof Effect.AskMembers) {
            lease.failsafe.ask();
        } else if (effect instanceof Effect.Acknowledge acknowledge) {
            acknowledge(acknowledge);
        } else if (effect instanceof Effect.PausePoolers pause) {
            poolers.pause(pause.required());
        } else if (effect instanceof Effect.ResumePoolers resume) {
            poolers.resume(resume.atPrimary());
        } else if (effect instanceof Effect.Respond response) {
            respond(response.id(), new Reply(response.status(), response.body()));
        } else if (effect instanceof Effect.Log log) {
            LOG.info("{}", log.message());
        } else if (effect instanceof Effect.LogError log) {
            LOG.error("{}", log.message());
        } else if (effect instanceof Effect.Poll) {
            loop.poll();
        } else if (effect instanceof Effect.DecideAgain) {
            loop.cycleSoon();
        } else if (effect instanceof Effect.Exit exit) {
            loop.exit(new Ended(exit.code(), exit.message()));
        } else {
            throw new IllegalArgumentException(
                    "unknown effect " + effect.getClass().getSimpleName());
        }
    }

    private void onPostgres(Effect.OnPostgres effect, Runnable onSuccess) {
        if (effect instanceof Effect.Fence fence) {
            lease.fence(fence, onSuccess);
        } else if (effect instanceof Effect.Start start) {
            long epoch = lease.status().lease().map(Lease::epoch).orElse(0L);
            inputs.actions.start(start.action(), epoch, onSuccess);
        } else if (effect instanceof Effect.CancelAction) {
            inputs.actions.cancel();
        } else if (effect instanceof Effect.Configure) {
            postgres.actions().apply(inputs.configuration.current(), inputs.views.current());
        } else if (effect instanceof Effect.AwaitStandbys await) {
            postgres.actions().awaitStandbys(await.names());
        } else if (effect instanceof Effect.DisarmGuardian) {
            postgres.fencing().disarm();
        } else {
            throw new IllegalArgumentException(
                    "unknown effect " + effect.getClass().getSimpleName());
        }
    }

    /** The local position is observed at the same time, because it is compared with theirs. */
    private void probe(Set<String> members, Situation s) {
        inputs.locals.refresh();
        members.forEach(name -> inputs.peers.ask(s.member(name), s.seemsGone(name)));
    }

    private void offerWal(Effect.OfferWal effect, Situation s) {
        peers.offerWal(
                s.member(effect.member()),
                effect.offer(),
                effect.budget(),
                failure -> {
                    loop.send(
                            new Event.WalOfferAnswered(effect.offer(), failure, scheduler.nanos()));
                    loop.cycleSoon();
                });
    }

    private void acknowledge(Effect.Acknowledge effect) {
        books.receivedSlots(effect.slots());
        Reply failed = new Reply(500, "Could not save the acknowledgement");
        postgres.files()
                .noteAgreement(
                        effect.agreement(),
                        saved -> respond(effect.id(), saved ? new Reply(200, "Accepted") : failed));
    }

    private void respond(long id, Reply reply) {
        Optional.ofNullable(clients.remove(id)).ifPresent(client -> client.complete(reply));
    }

    private void poolersPaused(Optional<String> failure) {
        loop.send(new Event.PoolersPaused(failure));
        loop.cycleSoon();
    }
}
