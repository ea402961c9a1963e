package io.matriarch.engine.shell;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.Journal;
import io.matriarch.engine.port.MemberOptions;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.PostgresPort;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StorePort;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;

/**
 * What a member consists of, connected with each other and with the loop that decides. Nothing of
 * it calls back before the loop has begun.
 */
final class Parts {
    private static final Duration SOON = Duration.ofSeconds(1);

    final Silence store;
    final Configuration configuration;
    final Views views;
    final Locals locals;
    final HealthMonitor health;
    final LeaseKeeper leases;
    final StoreTerms terms;
    final ActionSlot actions;
    final Peers peers;
    final Orders orders = new Orders();
    final SlotRestarts slotRestarts = new SlotRestarts(orders);
    final OperatorRequests requests;
    final Bookkeeper books;
    final FailsafeKey failsafe;
    final FailsafeQuestions questions;
    final FailsafeAnswers answers;
    final Executor effects;
    final PoolerGate poolers;
    final Naps naps;
    final Portrait portrait;
    final ProblemMonitor problems;
    final Explainer explainer;

    /** What the parts do to the loop. */
    interface Loop {
        /** Look at everything now. */
        void look();

        /** The store was read. */
        void viewed();

        /** A fact has changed. */
        void decideSoon();

        /** The result of the health probes has changed. */
        void healthChanged();

        /** The term has been saved and published. */
        void announced(Term term);

        /** As it is now; only asked for after the first look at PostgreSQL. */
        Situation situation();

        LeaseKeeper.Surroundings aroundLease();

        FailsafeQuestions.Leader leader();

        ActionSlot.Listener actionListener();

        Executor.Member hands();
    }

    /**
     * @param remembered the dynamic configuration that an earlier process had in force
     */
    Parts(
            MemberOptions.Source options,
            Scheduler scheduler,
            StorePort port,
            PostgresPort postgres,
            PeerPort anyPeers,
            Journal journal,
            Map<String, Object> remembered,
            Loop loop) {
        store = new Silence(scheduler, port);
        configuration =
                new Configuration(options, store, ttl -> leases().relyAtMost(ttl), remembered);
        PeerPort peerPort =
                new ClusterPeers(
                        anyPeers,
                        port.scope(),
                        name -> configuration.options().configuredMembers().containsKey(name));
        views =
                new Views(
                        scheduler,
                        store,
                        () -> configuration.settings().retryTimeout(),
                        loop::viewed);
        health =
                new HealthMonitor(
                        scheduler, postgres::probe, configuration::settings, loop::healthChanged);
        locals = new Locals(scheduler, postgres, () -> observed(loop));
        naps = new Naps(scheduler, configuration::settings, loop::look, locals::refresh);
        leases = new LeaseKeeper(scheduler, store, loop.aroundLease());
        terms =
                new StoreTerms(
                        scheduler,
                        store::traits,
                        () -> configuration.settings().ttl(),
                        () -> configuration.settings().loopWait());
        actions = new ActionSlot(scheduler, postgres, loop.actionListener());
        peers = new Peers(scheduler, peerPort, postgres::probeServer, loop::decideSoon);
        requests =
                new OperatorRequests(scheduler, configuration, locals, actions, orders, loop::look);
        failsafe =
                new FailsafeKey(
                        scheduler, postgres, configuration, () -> writeFailsafe(scheduler, loop));
        books =
                new Bookkeeper(
                        scheduler,
                        store,
                        postgres,
                        configuration,
                        failsafe,
                        views::published,
                        new TermAnnouncer(postgres, loop::announced),
                        loop::decideSoon);
        questions = new FailsafeQuestions(scheduler, peerPort, failsafe, leases, loop.leader());
        Supplier<Optional<Situation>> situation =
                () -> locals.current().map(seen -> loop.situation());
        answers = answers(scheduler, postgres, loop.hands(), situation);
        effects =
                new Executor(
                        loop.hands(),
                        store,
                        configuration,
                        views,
                        locals,
                        leases,
                        actions,
                        peers,
                        orders);
        poolers = new PoolerGate(loop::decideSoon);
        portrait =
                new Portrait(
                        scheduler,
                        configuration,
                        views,
                        locals,
                        leases,
                        actions,
                        requests,
                        naps,
                        situation);
        problems =
                new ProblemMonitor(
                        scheduler,
                        ForkJoinPool.commonPool(),
                        peerPort,
                        postgres,
                        situation,
                        dcsErrors());
        explainer = new Explainer(scheduler, peerPort, postgres, situation, journal, problems);
    }

    private ProblemMonitor.DcsErrors dcsErrors() {
        return new ProblemMonitor.DcsErrors(views::failure, books::publishingFailure);
    }

    private void observed(Loop loop) {
        health.observed(locals.current().orElseThrow());
        loop.decideSoon();
    }

    private FailsafeAnswers answers(
            Scheduler scheduler,
            PostgresPort postgres,
            Executor.Member hands,
            Supplier<Optional<Situation>> situation) {
        return new FailsafeAnswers(
                scheduler, postgres, configuration, leases, hands, situation, books::told);
    }

    /** With a renewal out of turn, and read again: it counts when the store shows it. */
    private void writeFailsafe(Scheduler scheduler, Loop loop) {
        if (leases.belief().held()) {
            leases.renewPaced();
            scheduler.after(SOON, loop::look);
        }
    }

    /** For who is made before it. */
    private LeaseKeeper leases() {
        return leases;
    }
}
