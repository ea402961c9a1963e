package io.matriarch.engine.upgrade;

import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.GeneratedCluster;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.model.UpgradeState.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Turns an operator's command into an order for the daemons.
 *
 * @param states by member. All registered members that are not skipped must have responded.
 * @param skipped members that the operator has declared to be down
 */
public record OrderPlanner(
        ClusterView view,
        Map<String, UpgradeState> states,
        List<String> skipped,
        Duration stallTimeout) {
    private static final String ROLLBACK_HAS_BEGUN =
            "a rollback has begun; complete it with --rollback";

    /** The result of a command. */
    public sealed interface Result {}

    /**
     * @param notes what the operator must know before confirming
     */
    public record Accepted(UpgradeOrder order, List<String> notes) implements Result {}

    /**
     * @param reason with the remedy
     */
    public record Refused(String reason) implements Result {}

    /** The order that the daemons are carrying out. */
    public Optional<UpgradeOrder> active() {
        return MaintenanceRunCodec.read(view)
                .filter(MaintenanceRun::isRunByDaemons)
                .flatMap(UpgradeOrder::in);
    }

    /** The upgrade that is unfinished. All methods below but {@link #begin} need one. */
    public Optional<UpgradePlan> unfinished() {
        return active().map(UpgradeOrder::plan)
                .or(() -> states.values().stream().map(UpgradeState::plan).findFirst());
    }

    /** For a new upgrade that has passed its check. */
    public Accepted begin(UpgradePlan plan) {
        return new Accepted(
                new UpgradeOrder(plan, new UpgradeOrder.Upgrade(), skipped, stallTimeout, 0, 1),
                List.of());
    }

    public Result resume(String binDir) {
        String leader = plan().leader();
        if (!plan().binDir().equals(binDir)) {
            return new Refused(
                    "an upgrade to "
                            + plan().binDir()
                            + " is in progress; finish it or roll it back first");
        }
        if (isFinishing()) {
            return new Refused("the upgrade is being finished; complete that with --finish");
        }
        // The others have rolled back while the leader was skipped.
        boolean leftBehind =
                isSuperseded(leader)
                        || hasAnyLeft()
                                && states.containsKey(leader)
                                && states.get(leader).phase() != Phase.PREPARED;
        if (leftBehind || hasRollbackBegun()) {
            return new Refused(ROLLBACK_HAS_BEGUN);
        }
        if (skipped.contains(leader) || !states.containsKey(leader) && !states.isEmpty()) {
            return new Refused(
                    "the upgrade cannot go on without its leader "
                            + leader
                            + "; use "
                            + (hasSwitched() ? "--finish or " : "")
                            + "--rollback");
        }
        return accept(new UpgradeOrder.Upgrade(), List.of());
    }

    public Result finish() {
        boolean givesUp = hasRollbackBegun();
        if (givesUp && (!hasSwitched() || source().isPresent())) {
            return new Refused(ROLLBACK_HAS_BEGUN);
        }
        if (!givesUp && !isFinishing()) {
            if (!hasSwitched()
                    || states.containsKey(plan().leader())
                            && states.get(plan().leader()).phase() != Phase.RELEASED) {
                return new Refused(
                        "the leader has not completed the upgrade; resume it with --bin-dir "
                                + plan().binDir()
                                + ", or use --rollback");
            }
            if (view.leader().filter(view::isInService).isEmpty()) {
                return new Refused(
                        "the new version has no running primary; see matriarchctl explain");
            }
        }
        List<String> remaining =
                states.keySet().stream()
                        .filter(name -> states.get(name).phase() != Phase.RELEASED)
                        .toList();
        return accept(
                isFinishing()
                        ? active().orElseThrow().goal()
                        : new UpgradeOrder.Finish(remaining, givesUp),
                List.of(
                        "after this, only a backup can bring back PostgreSQL " + plan().from(),
                        "set postgresql.bin_dir to "
                                + plan().binDir()
                                + " in the configuration file of every member"
                                + GeneratedCluster.USE_APPLY));
    }

    public Result rollback() {
        Optional<UpgradeOrder.Rollback> current = active().flatMap(UpgradeOrder::rollback);
        if (current.filter(
                        it -> it.resumed() || it.source().filter(states::containsKey).isPresent())
                .isPresent()) {
            UpgradeOrder.Rollback same = current.get();
            return accept(
                    new UpgradeOrder.Rollback(
                            same.source(),
                            same.discardsNewData(),
                            same.resumed(),
                            Optional.empty()),
                    List.of());
        }
        boolean started = states.values().stream().anyMatch(state -> !state.phase().hasOldData());
        // The old version is back if a member has left the upgrade after the shutdown, or leads.
        Optional<String> source =
                source().filter(
                                name ->
                                        !(hasAnyLeft()
                                                        && states.containsKey(name)
                                                        && states.get(name)
                                                                .checkpoint()
                                                                .isPresent())
                                                && !isSuperseded(name));
        if (source.isEmpty() && (hasSwitched() || started && !hasAnyLeft() && view.isUnlocked())) {
            return new Refused(
                    "no member has the data of PostgreSQL "
                            + plan().from()
                            + " any more; use --finish, or restore a backup");
        }
        for (String name : view.members().keySet()) {
            if (hasSwitched() && !states.containsKey(name) && !skipped.contains(name)) {
                return new Refused(
                        name
                                + " has joined the new version later; stop it, and add --skip "
                                + name);
            }
        }
        boolean discards = started || hasSwitched() && skipped.contains(plan().leader());
        return accept(
                UpgradeOrder.Rollback.to(source, discards, Optional.empty()),
                rollbackNotes(source, discards));
    }

    private List<String> rollbackNotes(Optional<String> source, boolean discards) {
        List<String> notes = new ArrayList<>();
        if (discards) {
            notes.add(
                    "PostgreSQL "
                            + plan().to()
                            + " has been started. ALL COMMITS SINCE THEN WILL BE LOST, and its members need new base backups");
            notes.add(
                    "logical replication consumers will be ahead of this cluster, and can skip changes without an error; stop them now, and set them up again afterwards");
        }
        earlierSource()
                .filter(name -> source.isPresent() && !source.get().equals(name))
                .ifPresent(
                        name ->
                                notes.add(
                                        "an earlier rollback may have started the primary on %s. ALL COMMITS SINCE THEN WILL BE LOST"
                                                .formatted(name)));
        if (source.isEmpty() && view.isUnlocked()) {
            notes.add(
                    "no member is known to have all commits; if the election chooses none, you will need matriarchctl failover");
        }
        return notes;
    }

    /** A run of an earlier release has no order, but names this member in its data. */
    private Optional<String> earlierSource() {
        return active().filter(order -> order.starts() > 0)
                .flatMap(UpgradeOrder::rollback)
                .flatMap(UpgradeOrder.Rollback::source)
                .or(
                        () ->
                                MaintenanceRunCodec.read(view)
                                        .map(run -> run.data().get(plan().id() + "/restored"))
                                        .map(String::valueOf));
    }

    /** The member that has all commits of the old version. A repeated rollback chooses the same. */
    private Optional<String> source() {
        String leader = plan().leader();
        if (states.isEmpty() && !hasSwitched() && !skipped.contains(leader)) {
            // The upgrade goes on while the operator reads the plan.
            return Optional.of(leader);
        }
        return states.keySet().stream()
                .filter(
                        name ->
                                name.equals(leader)
                                        ? states.get(name).phase().hasOldData()
                                        : states.get(name).hasAllOldData())
                .min(
                        Comparator.comparing(
                                        (String name) ->
                                                states.get(name).phase() != Phase.RESTORING)
                                .thenComparing(name -> !name.equals(leader))
                                .thenComparing(name -> !plan().spare().equals(Optional.of(name))));
    }

    private Accepted accept(UpgradeOrder.Goal goal, List<String> notes) {
        // Without an active order, it is unknown whether a primary has been started.
        int starts = active().map(UpgradeOrder::starts).orElse(1);
        int serial =
                MaintenanceRunCodec.read(view)
                                .flatMap(UpgradeOrder::in)
                                .map(UpgradeOrder::serial)
                                .orElse(0)
                        + 1;
        return new Accepted(
                new UpgradeOrder(plan(), goal, skipped, stallTimeout, starts, serial), notes);
    }

    private UpgradePlan plan() {
        return unfinished().orElseThrow();
    }

    private boolean hasSwitched() {
        return plan().hasSwitched(view);
    }

    private boolean isFinishing() {
        return active().filter(order -> order.goal() instanceof UpgradeOrder.Finish).isPresent();
    }

    /**
     * A rollback whose source cannot start the old version has changed nothing, and can be
     * replaced.
     */
    private boolean hasRollbackBegun() {
        boolean blocked = MaintenanceRunCodec.read(view).flatMap(MaintenanceRun::error).isPresent();
        return states.values().stream().anyMatch(state -> state.phase().isRollback())
                || active().flatMap(UpgradeOrder::rollback)
                        .filter(it -> !blocked || !hasSwitched())
                        .isPresent();
    }

    private boolean hasAnyLeft() {
        return !hasSwitched()
                && plan().members().stream()
                        .anyMatch(name -> !skipped.contains(name) && !states.containsKey(name));
    }

    /** Another member leads the old cluster, which makes this one outdated. */
    private boolean isSuperseded(String member) {
        return !hasSwitched() && view.leader().filter(name -> !name.equals(member)).isPresent();
    }
}
