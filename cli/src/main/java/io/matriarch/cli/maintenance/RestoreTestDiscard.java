package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestorePlanner;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Cancels the restore test with this ID, and discards its data. Other restores are left alone. */
record RestoreTestDiscard(CtlSession session, String id) implements Procedure {
    @Override
    public String name() {
        return MaintenanceRun.RESTORE;
    }

    @Override
    public String hint() {
        return "Run matriarchctl restore --discard.";
    }

    @Override
    public boolean cancelsRestoreTest() {
        return false;
    }

    @Override
    public Plan plan(ClusterPicture picture, Optional<MaintenanceRun> earlier) {
        ClusterView view = picture.view();
        RestorePlanner planner =
                RestorePlanner.of(
                        view,
                        new ProcedureApi(session.api(), view, "/restore").progressOfAll(any -> {}),
                        List.of());
        if (planner.current().filter(order -> order.id().equals(id)).isEmpty()) {
            return new Plan();
        }
        try {
            RestoreOrder order = planner.endTest();
            Optional<MaintenanceRun> watched = earlier.filter(run -> order.isCarriedOutBy(run));
            return new Plan()
                    .delegate(
                            new Plan.Delegation(
                                    watched.map(Directive.Write::of).orElseGet(order::begin),
                                    any -> Map.of(),
                                    any -> Optional.empty()));
        } catch (RestorePlanner.Refusal e) {
            return new Plan().obstacle(e.getMessage());
        }
    }
}
