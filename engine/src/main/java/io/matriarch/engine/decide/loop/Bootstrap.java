package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Retries;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.state.BootstrapMemory.Initializing;
import io.matriarch.engine.decide.state.BootstrapMemory.StandingClaim;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Upstream;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The steps of a bootstrap, after {@link WithoutData} has claimed the {@code /initialize} key. */
final class Bootstrap {

    private static final String TAKEN_OVER =
            "another member has taken over the bootstrap; to join its cluster, remove this member's data directory";

    /** Members in these states do not bootstrap. */
    private static final Set<MemberState> IDLE =
            EnumSet.of(
                    MemberState.STOPPED,
                    MemberState.STOP_FAILED,
                    MemberState.CRASHED,
                    MemberState.START_FAILED,
                    MemberState.RESTART_FAILED,
                    MemberState.INITDB_FAILED,
                    MemberState.CUSTOM_BOOTSTRAP_FAILED);

    // spotless:off
    static final List<Rule> RULES = List.of(
        rule(403, "This member's bootstrap failed: remove the initialize key and exit",
            s -> phase(s) == Initializing.FAILED, Bootstrap::exit),
        rule(404, "Another member has taken over the bootstrap: abandon the local bootstrap",
            s -> phase(s) != Initializing.NO && isClaimLost(s), Bootstrap::abandon),
        rule(405, "The bootstrapped server is running: write its system identifier and configuration to the DCS",
            s -> isRunning(s) && s.cluster().systemId().isEmpty(),
            Bootstrap::publishSystemId),
        rule(406, "The new cluster is registered in the DCS: acquire the lease",
            s -> isRunning(s) && !s.leading(), Bootstrap::acquireLease),
        rule(407, "This member holds the initialize key: bootstrap the cluster",
            s -> phase(s) == Initializing.CLAIMED, Bootstrap::createCluster),
        rule(408, "The member that started the bootstrap is gone: take over or remove the initialize key",
            Bootstrap::isAbandoned, Bootstrap::takeOver).unlessInMaintenance());
    // spotless:on

    private Bootstrap() {}

    private static Initializing phase(Situation s) {
        return s.memory().bootstrap().initializing();
    }

    private static boolean isRunning(Situation s) {
        return phase(s) == Initializing.READY
                && StandbyCluster.runsInLeaderRole(s)
                && s.local().systemId().isPresent();
    }

    /** The key is not as this daemon wrote it, and does not name the cluster that it created. */
    private static boolean isClaimLost(Situation s) {
        ClusterView view = s.cluster();
        boolean done = view.systemId().isPresent() && view.systemId().equals(s.local().systemId());
        boolean untouched =
                view.initialize().filter(String::isEmpty).isPresent()
                        && view.initializeVersion().equals(s.memory().bootstrap().claim());
        return !done && !untouched && s.memory().bootstrap().claim().isPresent();
    }

    /** A standby cluster begins with a base backup of the primary cluster. */
    private static Move createCluster(Situation s) {
        Optional<Upstream> source = StandbyCluster.source(s.settings());
        if (source.isEmpty()) {
            return say(s, "trying to bootstrap a new cluster")
                    .start(new PostgresAction.Bootstrap());
        }
        PostgresAction clone = new PostgresAction.CloneOtherSite(source.get());
        return Retries.waits(s, clone)
                ? say(s, Retries.story(s)).lookAgainSoon()
                : say(s, "trying to bootstrap a new standby leader").start(clone);
    }

    private static Move publishSystemId(Situation s) {
        Guard guard = s.memory().bootstrap().claim().map(Guard::version).orElse(Guard.any());
        return say(s, "writing the system identifier of the new cluster")
                .then(new Effect.WriteInitialize(s.local().systemId().orElseThrow(), guard))
                .then(new Effect.WriteConfig(s.me().newCluster().orElse(Map.of())));
    }

    private static Move acquireLease(Situation s) {
        return say(s, "trying to acquire the leader lease of the new cluster")
                .onSuccess("initialized a new cluster")
                .then(new Effect.Acquire())
                .lookAgainAfter(Duration.ofMillis(500));
    }

    private static Move exit(Situation s) {
        Move move =
                ended(s, "removing initialize key after failed attempt to bootstrap the cluster");
        String why = isClaimLost(s) ? TAKEN_OVER : s.local().problem();
        return s.memory()
                .bootstrap()
                .claim()
                .filter(any -> !isClaimLost(s))
                .map(version -> move.then(new Effect.DropInitialize(version)))
                .orElse(move)
                .then(new Effect.Exit(1, "Failed to bootstrap cluster: " + why));
    }

    private static Move abandon(Situation s) {
        return phase(s) == Initializing.CLAIMED
                ? ended(s, "failed to acquire initialize lock")
                : say(s, "stopping PostgreSQL: " + TAKEN_OVER).fenceNow();
    }

    private static Move ended(Situation s, String message) {
        return say(s, message)
                .remembering(s.memory().withBootstrap(it -> it.withInitializing(Initializing.NO)));
    }

    /**
     * The empty key has no owner and does not expire. It is abandoned if no member has been seen to
     * bootstrap for longer than a member key lives. That time ends with the last read, because a
     * stalled daemon has seen nothing since.
     */
    private static boolean isAbandoned(Situation s) {
        Duration patience = s.settings().ttl().plus(s.settings().loopWait());
        return s.memory()
                .bootstrap()
                .standingClaim()
                .flatMap(claim -> s.view().map(view -> view.snapshot().sentAt() - claim.since()))
                .filter(observed -> observed >= patience.toNanos())
                .isPresent();
    }

    /** A running primary may be the result of that bootstrap, so its data is kept. */
    private static Move takeOver(Situation s) {
        Version version = s.memory().bootstrap().standingClaim().orElseThrow().version();
        return s.primary() && s.local().systemId().isPresent()
                ? say(s, "taking over an abandoned bootstrap")
                        .then(
                                new Effect.WriteInitialize(
                                        s.local().systemId().get(), Guard.version(version)))
                : say(s, "removing the initialize key of an abandoned bootstrap")
                        .then(new Effect.DropInitialize(version));
    }

    /** An empty {@code /initialize} key for which no member seems to bootstrap. */
    static Optional<StandingClaim> standingClaim(Situation s) {
        Optional<ClusterView> view = s.view().filter(ClusterView::isUnlocked);
        boolean marked = view.flatMap(ClusterView::initialize).filter(String::isEmpty).isPresent();
        if (!marked
                || s.memory().bootstrap().initializing() != Initializing.NO
                || othersMayBootstrap(view.get(), s.me().name())) {
            return Optional.empty();
        }
        return view.get()
                .initializeVersion()
                .map(
                        version ->
                                s.memory()
                                        .bootstrap()
                                        .standingClaim()
                                        .filter(claim -> claim.version().equals(version))
                                        .orElse(new StandingClaim(version, s.now())));
    }

    private static boolean othersMayBootstrap(ClusterView view, String me) {
        return view.members().values().stream()
                .filter(member -> !member.name().equals(me))
                .anyMatch(member -> !idle(member));
    }

    /** An unknown state may be one of a newer release, so it does not count as idle. */
    private static boolean idle(Member member) {
        return MemberState.parse(member.state()).filter(IDLE::contains).isPresent();
    }
}
