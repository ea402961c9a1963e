package io.matriarch.cli.upgrade;

import io.matriarch.cli.maintenance.Plan;
import io.matriarch.cli.maintenance.RunContext;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.UpgradePlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The steps of a rollback, for the members that have responded with a state. */
final class RollbackSequence {
    private final Participants members;
    private final UpgradePlan upgrade;
    private final Optional<String> source;
    private final boolean discardWrites;
    private final List<String> others;

    /**
     * @param source the member that becomes the primary; empty if the HA loop decides that
     * @param discardWrites whether the operator has been told that commits will be lost
     */
    RollbackSequence(
            Participants members,
            UpgradePlan upgrade,
            Optional<String> source,
            boolean discardWrites) {
        this.members = members;
        this.upgrade = upgrade;
        this.source = source;
        this.discardWrites = discardWrites;
        this.others =
                members.states().keySet().stream()
                        .filter(name -> !source.equals(Optional.of(name)))
                        .toList();
    }

    void addTo(Plan plan) {
        // Each call plans from the members' states, so no step counts as done in the next one.
        String id = UUID.randomUUID() + "/";
        plan.step(
                id + "revert",
                "stop the upgrade and PostgreSQL " + upgrade.to() + " on all members",
                context -> revert());
        source.ifPresent(
                name ->
                        plan.step(
                                id + "restore",
                                "start PostgreSQL " + upgrade.from() + " as the primary on " + name,
                                this::restore));
        plan.step(
                id + "rejoin",
                "turn off maintenance mode and release the members",
                context -> rejoin());
        plan.step(
                id + "wait",
                "wait until the standbys stream",
                context ->
                        Participants.awaitStreaming(
                                context, List.copyOf(members.states().keySet())));
    }

    /** Brings the primary back, without waiting for the standbys. */
    void runNow(RunContext context) throws InterruptedException {
        revert();
        if (source.isPresent()) {
            restore(context);
        }
        rejoin();
    }

    private void revert() {
        if (source.isPresent()) {
            if (!source.get().equals(upgrade.leader())) {
                members.run(source.get(), "try-old-version", upgrade, Participants.MINUTES);
            }
            // Without the flag, this fails if the source has lost its old data since the plan.
            members.run(source.get(), "revert", upgrade, Participants.HOURS);
            members.setPaused(source.get(), true);
        }
        // While the leader has its old data, no standby runs the new version or may delay the
        // start.
        if (!source.equals(Optional.of(upgrade.leader()))) {
            Participants.onEach(others, this::revertOther);
        }
    }

    private void revertOther(String name) {
        members.run(
                name,
                "revert",
                upgrade,
                Map.of("discard_writes", discardWrites),
                Participants.MINUTES);
    }

    /** The member on which a rollback of this upgrade has last begun to start the primary. */
    static Optional<String> restored(MaintenanceRun run, UpgradePlan upgrade) {
        return Optional.ofNullable(run.data().get(restoredKey(upgrade))).map(String::valueOf);
    }

    private static String restoredKey(UpgradePlan upgrade) {
        return upgrade.id() + "/restored";
    }

    private void restore(RunContext context) throws InterruptedException {
        context.save(restoredKey(upgrade), source.orElseThrow());
        members.run(source.orElseThrow(), "restore", upgrade, Participants.HOURS);
        members.awaitPrimary(context, source.get());
    }

    private void rejoin() {
        members.setPaused(
                source.orElseGet(() -> others.isEmpty() ? upgrade.leader() : others.get(0)), false);
        source.ifPresent(name -> members.run(name, "rejoin", upgrade, Participants.HOURS));
        Participants.onEach(
                others,
                name -> {
                    revertOther(name);
                    members.run(name, "rejoin", upgrade, Participants.HOURS);
                });
    }
}
