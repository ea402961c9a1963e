package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.BootstrapGuard;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.rules.SyncKey;
import io.matriarch.engine.decide.rules.SynchronousRules;
import io.matriarch.engine.decide.rules.Upstreams;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.Vacancy;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Upstream;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The data directory is empty (409 to 417), damaged (420, 421) or from another cluster. */
final class WithoutData {

    private static final String WAITING = "waiting for leader to bootstrap";

    private static final Set<String> STARTING_OR_RUNNING =
            Set.of(
                    MemberState.INITDB.text(),
                    MemberState.CUSTOM_BOOTSTRAP.text(),
                    MemberState.STARTING_AFTER_CUSTOM_BOOTSTRAP.text(),
                    MemberState.STARTING.text(),
                    MemberState.RUNNING.text());

    // spotless:off
    static final List<Rule> RULES = List.of(
        rule(409, "The leader's data directory is empty: release the lease",
            s -> s.hasEmptyDirectory() && s.named(),
            s -> say(s, "releasing the leader key because the data directory is empty").then(DataDirectoryChecks.release(s))
                .onSuccess("released leader key voluntarily as data dir empty and currently leader")),
        Maintenance.KEEP_EMPTY_DIRECTORY,
        maybe(412, "The DCS has no cluster, but another member has or may have data: do not bootstrap",
            WithoutData::mayBootstrap, BootstrapGuard::objection),
        rule(413, "The cluster has not been initialized: claim the initialize key",
            s -> mayBootstrap(s) && s.me().unkept().isEmpty(),
            s -> say(s, "claiming the initialize key").then(new Effect.ClaimInitialize())),
        rule(414, "This member cannot enforce a setting that protects data: do not bootstrap",
            WithoutData::mayBootstrap, WithoutData::refuseToBootstrap),
        maybe(415, "The data directory is empty and there is a leader: take a base backup",
            s -> s.hasEmptyDirectory() && s.due(),
            s -> Upstreams.cloneableLeader(s).map(leader -> takeBaseBackup(s, leader))),
        maybe(416, "The data directory is empty and there is no leader: use a replica creation method that needs none",
            s -> s.hasEmptyDirectory() && s.unlocked() && s.cluster().systemId().isPresent() && s.due(),
            s -> cloneWithoutLeader(s).map(say(s, "trying to bootstrap (without leader)")::start)),
        rule(417, "The data directory is empty and there is no source to clone from: wait",
            Situation::hasEmptyDirectory, s -> say(s, WAITING + reasonToWait(s))),
        rule(420, "The leader's data directory has had no valid system identifier for 5 s: release the lease",
            s -> DataDirectoryChecks.hasLostData(s) && s.named() && !s.mayTakeWrites(),
            WithoutData::releaseAfterLoss),
        rule(421, "The data directory has no valid system identifier: do not use it",
            s -> s.local().systemId().isEmpty(), WithoutData::reportInvalidSystemId),
        Maintenance.RELEASE_WITH_FOREIGN_DATA,
        Maintenance.KEEP_FOREIGN_DATA,
        rule(425, "The data directory belongs to another cluster: stop PostgreSQL if it is a primary, and exit",
            WithoutData::stopAndExit));
    // spotless:on

    private WithoutData() {}

    /** Another member is creating the cluster, or runs its database and reports its own wait. */
    static boolean awaitsOtherMember(Situation s) {
        return s.cluster().initialize().equals(Optional.of(""))
                || s.cluster().systemId().isPresent()
                        && s.cluster().members().values().stream()
                                .filter(member -> !member.name().equals(s.me().name()))
                                .anyMatch(member -> STARTING_OR_RUNNING.contains(member.state()));
    }

    private static boolean mayBootstrap(Situation s) {
        return s.hasEmptyDirectory()
                && s.unlocked()
                && s.cluster().initialize().isEmpty()
                && s.me().bootstrap().isPresent()
                && !s.me().tags().nofailover();
    }

    private static Move refuseToBootstrap(Situation s) {
        return say(
                s,
                "not bootstrapping a new cluster because this member cannot enforce "
                        + String.join(", ", s.me().unkept())
                        + "; make the setting work or remove it from the configuration");
    }

    private static Move takeBaseBackup(Situation s, Member leader) {
        Member source = Upstreams.cloneSource(s, leader);
        boolean fromLeader = source.name().equals(leader.name());
        String role = fromLeader ? "leader" : "replica";
        return say(s, "trying to bootstrap from %s '%s'".formatted(role, source.name()))
                .start(
                        new PostgresAction.Clone(
                                source, fromLeader, Upstreams.afterClone(s, leader)));
    }

    private static Optional<PostgresAction> cloneWithoutLeader(Situation s) {
        Optional<Upstream> primaryCluster = StandbyCluster.source(s.settings());
        if (primaryCluster.isPresent()) {
            return primaryCluster.map(PostgresAction.CloneOtherSite::new);
        }
        return s.me().copiesWithoutLeader() && !SyncKey.listsThisMember(s)
                ? Optional.of(new PostgresAction.CloneFromBackup())
                : Optional.empty();
    }

    private static String reasonToWait(Situation s) {
        if (s.unlocked() && s.me().copiesWithoutLeader() && SyncKey.listsThisMember(s)) {
            return ": the /sync key lists this member, and a backup may lack acknowledged commits. To accept their loss, run: matriarchctl edit-config %s -s synchronous_mode=off"
                    .formatted(s.me().scope());
        }
        if (s.leaderMember()
                .filter(leader -> !SyncKey.allowsBaseBackupFrom(s, leader))
                .isPresent()) {
            return ": the /sync key lists this member, and the new leader has not updated that key yet";
        }
        if (s.cluster().systemId().isPresent() && Vacancy.isOverdue(s) && !awaitsOtherMember(s)) {
            return ": the DCS has a cluster, but no leader. Start a member that has data, or restore a backup. To start over with an empty cluster, stop all daemons and run: matriarchctl remove "
                    + s.me().scope();
        }
        return ClusterKeys.isInitializeMalformed(s)
                ? ": the initialize key holds no system identifier; if no member has data, remove it"
                : "";
    }

    private static Move releaseAfterLoss(Situation s) {
        String why = " the leader key because the data directory has no valid system identifier";
        Move release =
                say(s, "releasing" + why)
                        .onSuccess("released" + why)
                        .then(DataDirectoryChecks.release(s));
        return s.leading() ? SynchronousRules.beforeRelease(s).orElse(release) : release;
    }

    private static Move reportInvalidSystemId(Situation s) {
        Move move =
                say(
                        s,
                        "data dir for the cluster is not empty, but system ID is invalid;"
                                + " check postgresql.data_dir and postgresql.bin_dir, and run"
                                + " pg_controldata. To replace its content with a base backup, run: matriarchctl reinit %s %s"
                                        .formatted(s.me().scope(), s.me().name()));
        return s.named() && !DataDirectoryChecks.hasLostData(s) ? move.lookAgainSoon() : move;
    }

    /** A primary is stopped first, because no daemon would fence it afterwards. */
    private static Move stopAndExit(Situation s) {
        String mismatch =
                "system ID mismatch, node %s belongs to a different cluster: %s != %s"
                        .formatted(
                                s.me().name(),
                                s.cluster().systemId().orElseThrow(),
                                s.local().systemId().orElseThrow());
        return s.mayTakeWrites()
                ? say(s, "stopping PostgreSQL: " + mismatch).then(Safety.fastShutdown(s))
                : say(s, mismatch).then(new Effect.Exit(1, mismatch));
    }
}
