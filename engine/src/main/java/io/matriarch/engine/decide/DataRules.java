package io.matriarch.engine.decide;

import static io.matriarch.engine.decide.Rule.maybe;
import static io.matriarch.engine.decide.Rule.rule;

import io.matriarch.engine.decide.Rule.Move;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.LocalState.DataDirectory;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.spi.Guard;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** 4xx: what lies in the data directory, and whether it belongs to this cluster. */
final class DataRules {
    private DataRules() {}

    private static final Duration SOON = Duration.ofSeconds(1);

    private static final String NO_INITIALIZE =
            "No initialize key in DCS and PostgreSQL is running as replica, aborting start";

    // spotless:off
    /** What comes before everything else. */
    static final List<Rule> LOST = List.of(
        rule(400, "a server that lost its data directory must not go on writing",
            DataRules::writesWithoutData, DataRules::fenceWithoutData),
        rule(401, "a leader without its data cannot lead",
            s -> directory(s, DataDirectory.UNREADABLE) && s.named(),
            DataRules::releaseWithoutDirectory),
        rule(402, "nothing can be done without the data directory",
            s -> directory(s, DataDirectory.UNREADABLE), DataRules::tellOfDirectory));

    static final List<Rule> TABLE = List.of(
        rule(409, "a leader without data cannot lead",
            s -> directory(s, DataDirectory.EMPTY) && s.named(), DataRules::releaseWithoutData),
        rule(411, "maintenance mode starts nothing",
            s -> directory(s, DataDirectory.EMPTY) && s.paused(),
            s -> Move.say(s, "running with empty data directory")),
        maybe(412, "the store knows no cluster, but another member has the data of one, or may",
            DataRules::mayFound, DataRules::othersHaveData),
        rule(413, "nobody has initialised this cluster",
            s -> mayFound(s) && s.me().unkept().isEmpty(), DataRules::claimInitialize),
        rule(414, "a cluster is not founded by who cannot keep a setting that protects data",
            DataRules::mayFound, DataRules::refuseToFound),
        maybe(415, "there is a leader to clone from",
            s -> directory(s, DataDirectory.EMPTY) && !s.unlocked() && s.due(),
            DataRules::cloneFromSomebody),
        rule(416, "nobody leads, but a backup of this cluster needs no leader",
            DataRules::canCopyWithoutLeader, DataRules::startCopyWithoutLeader),
        rule(417, "nobody to clone from yet",
            s -> directory(s, DataDirectory.EMPTY), DataRules::awaitLeader),
        rule(421, "a data directory that cannot tell whose it is must not be used",
            s -> s.local().systemId().isEmpty(), DataRules::tellOfInvalidSystemId),
        rule(423, "a foreign data directory does not lead, also in maintenance mode",
            s -> foreign(s) && s.paused() && s.leading(), DataRules::releaseAsForeign),
        rule(424, "a foreign data directory is left alone in maintenance mode",
            s -> foreign(s) && s.paused(), DataRules::tellOfChangedSystemId),
        rule(425, "a foreign data directory never joins, and takes no writes of this cluster's clients",
            DataRules::foreign, DataRules::stayOut),
        rule(426, "a store that was emptied gets the lease back before anything that lets others race",
            DataRules::leadsInEmptiedStore, DataRules::proveToEmptiedStore),
        rule(427, "a running standby of an unknown cluster must not be promoted",
            DataRules::isStandbyOfUnknownCluster, DataRules::exitAsUnknownStandby),
        rule(429, "existing data makes the cluster known",
            DataRules::unknownCluster, DataRules::publishExistingData),
        rule(430, "somebody bootstraps",
            DataRules::somebodyBootstraps, s -> Move.say(s, "waiting for leader to bootstrap")),
        rule(431, "the leader sees to it that the cluster is known",
            s -> s.leading() && s.cluster().systemId().isEmpty(), DataRules::publishSystemId),
        rule(433, "the leader sees to it that the configuration is known",
            DataRules::leadsWithoutConfigKey, DataRules::publishConfiguration),
        rule(434, "the record carries my name, but I have agreed that another member leads",
            s -> s.named() && !s.leading() && Failsafe.agreement(s).isPresent(),
            UnlockedRules::keepWord),
        rule(435, "the record carries my name: prove it",
            DataRules::isNamedWithoutProof, DataRules::proveLease),
        rule(437, "a lease that was given up must not be proven again: the release may still arrive",
            s -> s.named() && s.lease().state() == LeaseBelief.State.RELEASING,
            DataRules::awaitRelease));
    // spotless:on

    private static boolean writesWithoutData(Situation s) {
        return !s.paused() && !directory(s, DataDirectory.PRESENT) && s.mayTakeWrites();
    }

    private static Move fenceWithoutData(Situation s) {
        return Move.say(s, "stopping PostgreSQL because its data directory is gone")
                .then(new Effect.Fence(StopMode.IMMEDIATE, SafetyRules.IMMEDIATE_BUDGET));
    }

    private static Move releaseWithoutDirectory(Situation s) {
        return Move.say(
                        s,
                        "released leader key voluntarily as data dir not accessible and"
                                + " currently leader")
                .then(giveUp(s));
    }

    private static Move tellOfDirectory(Situation s) {
        return Move.say(s, "data directory is not accessible: " + s.local().problem());
    }

    private static Move releaseWithoutData(Situation s) {
        return Move.say(
                        s,
                        "released leader key voluntarily as data dir empty and currently"
                                + " leader")
                .then(giveUp(s));
    }

    private static Move claimInitialize(Situation s) {
        return Move.say(s, "claiming the initialize key").then(new Effect.ClaimInitialize());
    }

    private static Move refuseToFound(Situation s) {
        return Move.say(
                s,
                "not bootstrapping a new cluster, because this member cannot keep "
                        + String.join(", ", s.me().unkept())
                        + ": take it out of the configuration");
    }

    private static boolean canCopyWithoutLeader(Situation s) {
        return directory(s, DataDirectory.EMPTY)
                && (s.me().copiesWithoutLeader() || s.followsOtherSite())
                && s.unlocked()
                && s.cluster().systemId().isPresent()
                && s.due();
    }

    private static Move startCopyWithoutLeader(Situation s) {
        return Move.say(s, "trying to bootstrap (without leader)")
                .then(new Effect.Start(copyWithoutLeader(s)));
    }

    private static Move awaitLeader(Situation s) {
        if (s.leaderMember().filter(leader -> !new Votes(s).allowCopyOf(leader)).isPresent()) {
            return Move.say(
                    s,
                    "waiting for leader to bootstrap: it has not taken over the sync key, which names me");
        }
        return Move.say(
                s,
                "waiting for leader to bootstrap"
                        + (malformed(s)
                                ? ": the initialize key holds no system identifier;"
                                        + " if no member has data, remove it"
                                : ""));
    }

    private static Move tellOfInvalidSystemId(Situation s) {
        return Move.say(
                s,
                "data dir for the cluster is not empty, but system ID is invalid;"
                        + " consider doing reinitialize");
    }

    private static Move releaseAsForeign(Situation s) {
        return Move.say(s, "released leader key voluntarily due to the system ID mismatch")
                .then(new Effect.Release(Optional.empty()));
    }

    private static Move tellOfChangedSystemId(Situation s) {
        return Move.say(
                s,
                "system ID has changed while in paused mode. Matriarch will exit when"
                        + " resuming unless system ID is reset: "
                        + ids(s));
    }

    private static boolean leadsInEmptiedStore(Situation s) {
        return s.settings().failsafeMode() && unknownCluster(s) && s.leading() && s.primary();
    }

    private static Move proveToEmptiedStore(Situation s) {
        return Move.say(s, "proving the lease to a store that has forgotten the cluster")
                .then(new Effect.Renew())
                .lookAgainAfter(SOON);
    }

    private static boolean isStandbyOfUnknownCluster(Situation s) {
        return unknownCluster(s)
                && !s.followsOtherSite()
                && !s.memory().ledOrFollowed()
                && s.running()
                && !s.primary();
    }

    private static Move exitAsUnknownStandby(Situation s) {
        return Move.say(s, NO_INITIALIZE)
                .then(
                        new Effect.Exit(
                                1,
                                NO_INITIALIZE
                                        + ". Please first start Matriarch on the node"
                                        + " running as primary; if there is none, stop"
                                        + " PostgreSQL here and start Matriarch again"));
    }

    private static Move publishExistingData(Situation s) {
        return Move.say(s, "writing the system identifier of the existing data directory")
                .then(
                        new Effect.WriteInitialize(
                                s.local().systemId().get(),
                                s.cluster()
                                        .initializeVersion()
                                        .map(Guard::version)
                                        .orElse(Guard.absent())));
    }

    private static boolean somebodyBootstraps(Situation s) {
        return s.unlocked()
                && !s.paused()
                && s.cluster().initialize().filter(String::isEmpty).isPresent();
    }

    private static Move publishSystemId(Situation s) {
        return Move.say(s, "writing the system identifier")
                .then(new Effect.WriteInitialize(s.local().systemId().get(), Guard.any()));
    }

    private static boolean leadsWithoutConfigKey(Situation s) {
        return s.leading() && s.cluster().configVersion().isEmpty() && !lastKnown(s).isEmpty();
    }

    private static Move publishConfiguration(Situation s) {
        return Move.say(s, "writing the dynamic configuration")
                .then(new Effect.WriteConfig(lastKnown(s)));
    }

    private static boolean isNamedWithoutProof(Situation s) {
        return s.named()
                && !s.leading()
                && s.lease().state() != LeaseBelief.State.REFUSED
                && s.lease().state() != LeaseBelief.State.RELEASING;
    }

    private static Move proveLease(Situation s) {
        return Move.say(s, "proving the lease that carries my name").then(new Effect.Renew());
    }

    private static Move awaitRelease(Situation s) {
        return Move.say(s, "waiting until the store has released the leader key");
    }

    /** A record of mine that is not proven is proven first: nothing else prolongs or ends it. */
    private static Effect giveUp(Situation s) {
        return s.leading() ? new Effect.Release(Optional.empty()) : new Effect.Renew();
    }

    private static boolean directory(Situation s, DataDirectory kind) {
        return s.local().dataDirectory() == kind;
    }

    private static boolean foreign(Situation s) {
        return s.cluster().systemId().isPresent()
                && !s.cluster().systemId().equals(s.local().systemId());
    }

    private static boolean unknownCluster(Situation s) {
        return s.unlocked()
                && !s.paused()
                && s.cluster().initialize().filter(i -> !invalid(i)).isEmpty()
                && s.cluster().initialize().filter(String::isEmpty).isEmpty();
    }

    /** A store that was rebuilt gets back what was in force, not what the cluster began with. */
    private static Map<String, Object> lastKnown(Situation s) {
        return s.settings().document().isEmpty()
                ? s.me().bootstrap().orElse(Map.of())
                : s.settings().document();
    }

    private static boolean malformed(Situation s) {
        return s.cluster()
                .initialize()
                .filter(text -> !text.isEmpty() && invalid(text))
                .isPresent();
    }

    private static boolean mayFound(Situation s) {
        return directory(s, DataDirectory.EMPTY)
                && s.unlocked()
                && s.cluster().initialize().isEmpty()
                && s.me().bootstrap().isPresent()
                && !s.me().tags().nofailover();
    }

    private static Optional<Move> othersHaveData(Situation s) {
        if (s.memory().vacancy().isStoreJustBack(s)) {
            return Optional.of(UnlockedRules.awaitAbsent(s));
        }
        Race.Verdict verdict = new Others(s).anybodyHasData();
        if (verdict instanceof Race.Verdict.Ask ask) {
            return Optional.of(UnlockedRules.ask(s, ask));
        }
        return verdict instanceof Race.Verdict.Yes
                ? Optional.of(
                        Move.say(
                                        s,
                                        "waiting for leader to bootstrap: another member has the data"
                                                + " of a cluster that the store does not know")
                                .lookAgainAfter(SOON))
                : Optional.empty();
    }

    private static boolean invalid(String initialize) {
        return !initialize.matches("[0-9]{10,}");
    }

    private static String ids(Situation s) {
        return s.cluster().systemId().orElse("") + " != " + s.local().systemId().orElse("");
    }

    private static String mismatch(Situation s) {
        return "system ID mismatch, node "
                + s.me().name()
                + " belongs to a different cluster: "
                + ids(s);
    }

    /** Nobody would look after a primary that the daemon leaves behind. */
    private static Move stayOut(Situation s) {
        return s.mayTakeWrites()
                ? Move.say(s, "stopping PostgreSQL: " + mismatch(s))
                        .then(new Effect.Fence(StopMode.FAST, s.lease().stopBudget()))
                : Move.say(s, mismatch(s)).then(new Effect.Exit(1, mismatch(s)));
    }

    private static Optional<Move> cloneFromSomebody(Situation s) {
        Member leader = s.leaderMember().orElseThrow();
        if (!canBeCopied(s, leader)) {
            return Optional.empty();
        }
        Member source = cloneSource(s, leader);
        boolean fromLeader = source.name().equals(leader.name());
        return Optional.of(
                Move.say(
                                s,
                                "trying to bootstrap from "
                                        + (fromLeader ? "leader" : "replica")
                                        + " '"
                                        + source.name()
                                        + "'")
                        .then(
                                new Effect.Start(
                                        new PostgresAction.Clone(
                                                source, fromLeader, upstreamOfCopy(s, leader)))));
    }

    private static PostgresAction copyWithoutLeader(Situation s) {
        return s.settings()
                .otherSite()
                .map(Upstream::of)
                .<PostgresAction>map(PostgresAction.CloneOtherSite::new)
                .orElseGet(PostgresAction.CloneFromBackup::new);
    }

    /** Where its slot is made too: not at the leader for a member that streams from another. */
    static Upstream upstreamOfCopy(Situation s, Member leader) {
        return LockedRules.upstream(s)
                .orElseGet(() -> new Upstream(leader.name(), leader.connUrl().orElseThrow()));
    }

    static boolean canBeCopied(Situation s, Member leader) {
        return leader.connUrl().isPresent() && new Votes(s).allowCopyOf(leader);
    }

    /**
     * A running member tagged clonefrom, else the leader. Of several the choice falls by time, so
     * that a source that does not work is not chosen for ever.
     */
    static Member cloneSource(Situation s, Member leader) {
        List<Member> tagged =
                s.cluster().members().values().stream()
                        .filter(
                                m ->
                                        m.tags().clonefrom()
                                                && m.isRunning()
                                                && m.connUrl().isPresent())
                        .filter(
                                m ->
                                        !m.name().equals(s.me().name())
                                                && !m.name().equals(leader.name()))
                        .toList();
        return tagged.isEmpty() || !new Votes(s).allowCopyOfStandby(leader)
                ? leader
                : tagged.get(Math.floorMod(s.now() / 1_000_000_000L, tagged.size()));
    }
}
