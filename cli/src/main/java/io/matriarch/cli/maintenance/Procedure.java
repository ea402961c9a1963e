package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.engine.model.MaintenanceRun;
import java.util.Optional;

/** A maintenance procedure that {@link MaintenanceRunner} can run. */
public interface Procedure {
    /** Such as {@code rolling restart}. Procedures of the same name continue each other's run. */
    String name();

    /** A sentence with the commands that continue or end a run that has stopped. */
    String hint();

    /** Whether the procedure can run when the DCS has no cluster. */
    default boolean createsCluster() {
        return false;
    }

    /** Whether a restore test must make way for this procedure. */
    default boolean cancelsRestoreTest() {
        return true;
    }

    /**
     * Checks the cluster and plans the steps. It must not change anything.
     *
     * @param earlier the unfinished run of this procedure; the runner skips the steps that it has
     *     completed
     */
    Plan plan(ClusterPicture picture, Optional<MaintenanceRun> earlier) throws InterruptedException;
}
