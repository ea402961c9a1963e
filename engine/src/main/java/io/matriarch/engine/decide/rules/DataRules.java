package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.LeaseBelief;
import io.matriarch.engine.decide.state.Situation;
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
import java.util.OptionalLong;

/** 4xx: what lies in the data directory, and whether it belongs to this cluster. */
final class DataRules {
    private DataRules() {}

    private static final Duration SOON = Duration.ofSeconds(1);

    /** A read of pg_control can fail for a moment although the data is intact. */
    private static final Duration SYSTEM_ID_GRACE = Duration.ofSeconds(5);

    private static final String NO_INITIALIZE =
            "No initialize key in DCS and PostgreSQL is running as replica, aborting start";

    // spotless:off
    /** What comes before everything else. */
    static final List<Rule> LOST = List.of(
        rule(399, "Another member with the same name holds the lease: wait until it expires",
            Situation::isLeaseOfNamesake, DataRules::awaitNamesake),
        rule(400, "The data directory of a running primary is gone, or has had no valid system identifier for 5 s: stop PostgreSQL immediately",
            DataRules::writesWithoutData, DataRules::fenceWithoutData),
        rule(401, "The leader's data directory is not accessible: release the lease",
            s -> directory(s, DataDirectory.UNREADABLE) && s.named(),
            DataRules::releaseWithoutDirectory),
        rule(402, "The data directory is not accessible: wait",
            s -> directory(s, DataDirectory.UNREADABLE), DataRules::tellOfDirectory));

    static final List<Rule> TABLE = List.of(
        rule(409, "The leader's data directory is empty: release the lease",
            s -> directory(s, DataDirectory.EMPTY) && s.named(), DataRules::releaseWithoutData),
        rule(411, "The data directory is empty in maintenance mode: do nothing",
            s -> directory(s, DataDirectory.EMPTY) && s.paused(),
            s -> Move.say(s, "running with empty data directory")),
        maybe(412, "The DCS has no cluster, but another member has or may have data: do not bootstrap",
            DataRules::mayFound, BootstrapGuard::objection),
        rule(413, "The cluster has not been initialized: claim the initialize key",
            s -> mayFound(s) && s.me().unkept().isEmpty(), DataRules::claimInitialize),
        rule(414, "This member cannot enforce a setting that protects data: do not bootstrap",
            DataRules::mayFound, DataRules::refuseToFound),
        maybe(415, "The data directory is empty and there is a leader: take a base backup",
            s -> directory(s, DataDirectory.EMPTY) && !s.unlocked() && s.due(),
            DataRules::cloneFromSomebody),
        rule(416, "The data directory is empty and there is no leader: use a replica creation method that needs none",
            DataRules::canCopyWithoutLeader, DataRules::startCopyWithoutLeader),
        rule(417, "The data directory is empty and there is no source to clone from: wait",
            s -> directory(s, DataDirectory.EMPTY), DataRules::awaitLeader),
        rule(420, "The leader's data directory has had no valid system identifier for 5 s: release the lease",
            s -> hasLostData(s) && s.named() && !s.mayTakeWrites(), DataRules::releaseAfterLoss),
        rule(421, "The data directory has no valid system identifier: do not use it",
            s -> s.local().systemId().isEmpty(), DataRules::tellOfInvalidSystemId),
        rule(423, "In maintenance mode, the leader's data directory belongs to another cluster: release the lease",
            s -> foreign(s) && s.paused() && s.leading(), DataRules::releaseAsForeign),
        rule(424, "In maintenance mode, the data directory belongs to another cluster: leave PostgreSQL alone",
            s -> foreign(s) && s.paused(), DataRules::tellOfChangedSystemId),
        rule(425, "The data directory belongs to another cluster: stop PostgreSQL if it is a primary, and exit",
            DataRules::foreign, DataRules::stayOut),
        rule(426, "In failsafe mode, the DCS has lost the cluster's keys: restore the leader key first",
            DataRules::leadsInEmptiedStore, DataRules::proveToEmptiedStore),
        rule(427, "A standby is running but the DCS has no initialize key: exit",
            DataRules::isStandbyOfUnknownCluster, DataRules::exitAsUnknownStandby),
        rule(429, "This member has data but the DCS has no initialize key: write the system identifier",
            DataRules::unknownCluster, DataRules::publishExistingData),
        rule(430, "Another member is bootstrapping the cluster: wait",
            DataRules::somebodyBootstraps, s -> Move.say(s, "waiting for leader to bootstrap")),
        rule(431, "The leader finds no system identifier in the DCS: write it",
            s -> s.leading() && s.cluster().systemId().isEmpty(), DataRules::publishSystemId),
        rule(433, "The leader finds no dynamic configuration in the DCS: write it",
            DataRules::leadsWithoutConfigKey, DataRules::publishConfiguration),
        rule(434, "The leader key names this member, but it has acknowledged another leader in failsafe mode: wait",
            s -> s.named() && !s.leading() && Failsafe.agreement(s).isPresent(),
            ElectionRules::followFailsafeLeader),
        rule(435, "The leader key names this member, but the lease is not confirmed: renew it",
            DataRules::isNamedWithoutProof, DataRules::proveLease),
        rule(437, "The DCS has not confirmed the release of the lease: wait",
            s -> s.named() && s.lease().state() == LeaseBelief.State.RELEASING,
            DataRules::awaitRelease));
    // spotless:on

    private static Move awaitNamesake(Situation s) {
        return Move.say(
                s,
                "the leader key belongs to another member named "
                        + s.me().name()
                        + s.cluster()
                                .leaderMember()
                                .flatMap(Member::apiUrl)
                                .map(url -> " at " + url)
                                .orElse("")
                        + "; waiting until it expires. Give each member a unique name");
    }

    private static boolean writesWithoutData(Situation s) {
        return !s.paused()
                && (!directory(s, DataDirectory.PRESENT) || hasLostData(s))
                && s.mayTakeWrites();
    }

    /** The directory has files, but no database. An action may still be creating one. */
    static boolean lacksSystemId(Situation s) {
        return directory(s, DataDirectory.PRESENT)
                && s.local().systemId().isEmpty()
                && s.action().isEmpty();
    }

    private static boolean hasLostData(Situation s) {
        OptionalLong since = s.memory().grace().noSystemIdSince();
        return since.isPresent() && !s.isWithin(since, SYSTEM_ID_GRACE);
    }

    private static Move fenceWithoutData(Situation s) {
        String state = hasLostData(s) ? "has no valid system identifier" : "is gone";
        return Move.say(s, "stopping PostgreSQL because its data directory " + state)
                .then(new Effect.Fence(StopMode.IMMEDIATE, SafetyRules.IMMEDIATE_BUDGET));
    }

    private static Move releaseWithoutDirectory(Situation s) {
        return Move.say(s, "releasing the leader key because the data directory is not accessible")
                .onSuccess(
                        "released leader key voluntarily as data dir not accessible and"
                                + " currently leader")
                .then(giveUp(s));
    }

    private static Move tellOfDirectory(Situation s) {
        return Move.say(s, "data directory is not accessible: " + s.local().problem());
    }

    private static Move releaseWithoutData(Situation s) {
        return Move.say(s, "releasing the leader key because the data directory is empty")
                .onSuccess("released leader key voluntarily as data dir empty and currently leader")
                .then(giveUp(s));
    }

    private static Move releaseAfterLoss(Situation s) {
        String why = " the leader key because the data directory has no valid system identifier";
        Move release = Move.say(s, "releasing" + why).onSuccess("released" + why).then(giveUp(s));
        return s.leading() ? SynchronousRules.beforeRelease(s).orElse(release) : release;
    }

    private static Move claimInitialize(Situation s) {
        return Move.say(s, "claiming the initialize key").then(new Effect.ClaimInitialize());
    }

    private static Move refuseToFound(Situation s) {
        return Move.say(
                s,
                "not bootstrapping a new cluster because this member cannot enforce "
                        + String.join(", ", s.me().unkept())
                        + "; make the setting work or remove it from the configuration");
    }

    private static boolean canCopyWithoutLeader(Situation s) {
        return directory(s, DataDirectory.EMPTY)
                && (s.me().copiesWithoutLeader() || s.followsOtherSite())
                && s.unlocked()
                && s.cluster().systemId().isPresent()
                && (s.followsOtherSite() || !SyncKey.listsThisMember(s))
                && s.due();
    }

    private static Move startCopyWithoutLeader(Situation s) {
        return Move.say(s, "trying to bootstrap (without leader)")
                .then(new Effect.Start(copyWithoutLeader(s)));
    }

    private static Move awaitLeader(Situation s) {
        if (s.unlocked() && s.me().copiesWithoutLeader() && SyncKey.listsThisMember(s)) {
            return Move.say(
                    s,
                    "waiting for leader to bootstrap: the /sync key lists this member, and a backup may lack acknowledged commits. To accept their loss, run: matriarchctl edit-config "
                            + s.me().scope()
                            + " -s synchronous_mode=off");
        }
        if (s.leaderMember()
                .filter(leader -> !SyncKey.allowsBaseBackupFrom(s, leader))
                .isPresent()) {
            return Move.say(
                    s,
                    "waiting for leader to bootstrap: the /sync key lists this"
                            + " member, and the new leader has not updated that key yet");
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
        Move move =
                Move.say(
                        s,
                        "data dir for the cluster is not empty, but system ID is invalid;"
                                + " check postgresql.data_dir and postgresql.bin_dir, and run"
                                + " pg_controldata");
        return s.named() && !hasLostData(s) ? move.lookAgainAfter(SOON) : move;
    }

    private static Move releaseAsForeign(Situation s) {
        return Move.say(s, "releasing the leader key because the system ID does not match")
                .onSuccess("released leader key voluntarily due to the system ID mismatch")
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
        return Move.say(s, "renewing the leader lease because the DCS has lost the cluster's keys")
                .then(new Effect.Renew())
                .lookAgainAfter(SOON);
    }

    private static boolean isStandbyOfUnknownCluster(Situation s) {
        return unknownCluster(s)
                && !s.followsOtherSite()
                && !s.memory().actions().ledOrFollowed()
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
        return Move.say(s, "renewing the leader lease because the leader key names this member")
                .then(new Effect.Renew());
    }

    private static Move awaitRelease(Situation s) {
        return Move.say(s, "waiting for the DCS to confirm the release of the leader key");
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
        return leader.connUrl().isPresent() && SyncKey.allowsBaseBackupFrom(s, leader);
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
        return tagged.isEmpty() || !SyncKey.allowsBaseBackupFromStandby(s, leader)
                ? leader
                : tagged.get(Math.floorMod(s.now() / 1_000_000_000L, tagged.size()));
    }
}
