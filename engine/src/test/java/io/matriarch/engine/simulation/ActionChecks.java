package io.matriarch.engine.simulation;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.spi.EntryKind;
import java.util.Optional;

/** What members do to their PostgreSQL: I12, I13 and I20. */
final class ActionChecks implements Observer {

    private final Cluster cluster;
    private final World world;

    private Optional<String> initializer = Optional.empty();

    ActionChecks(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        if (operation.writes(EntryKind.INITIALIZE) && operation.applied()) {
            initializer = Optional.of(node.name());
        }
    }

    @Override
    public void starts(Node node, PostgresAction action, boolean busy) {
        if (busy) {
            world.violated(
                    "I20", node.name() + " starts \"" + action.title() + "\" beside another");
        }
        checkSystem(node, action);
        if (action instanceof PostgresAction.Bootstrap
                && initializer.filter(node.name()::equals).isEmpty()) {
            world.violated("I13", node.name() + " runs initdb without having won /initialize");
        }
    }

    private void checkSystem(Node node, PostgresAction action) {
        if (!cluster.isForeign(node) || node.isReinitializeOrdered()) {
            return;
        }
        boolean follows =
                action instanceof PostgresAction.Follow follow && follow.upstream().isPresent()
                        || action instanceof PostgresAction.StartStandby start
                                && start.upstream().isPresent();
        if (follows
                || action instanceof PostgresAction.Promote
                || action instanceof PostgresAction.Rewind
                || action instanceof PostgresAction.Reinitialize) {
            world.violated(
                    "I12",
                    node.name()
                            + " belongs to another cluster and does \""
                            + action.title()
                            + "\"");
        }
    }

    @Override
    public void wipes(Node node, PostgresAction action) {
        boolean own =
                action instanceof PostgresAction.Clone
                        || action instanceof PostgresAction.CloneFromBackup
                        || action instanceof PostgresAction.CloneOtherSite
                        || action instanceof PostgresAction.Bootstrap
                        || node.options().removeOnDivergedTimelines()
                        || node.isReinitializeOrdered();
        if (!own) {
            world.violated(
                    "I13",
                    node.name()
                            + " removes its data directory on its own account: "
                            + action.title());
        }
    }
}
