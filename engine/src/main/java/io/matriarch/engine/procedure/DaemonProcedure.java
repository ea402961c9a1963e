package io.matriarch.engine.procedure;

import io.matriarch.engine.model.MaintenanceRun;
import java.util.List;

/** The decisions of a procedure. They are pure functions, so the simulator can run them. */
public interface DaemonProcedure {
    /** As in {@link MaintenanceRun#procedure}. */
    String name();

    /** The members that take part in this run. */
    List<String> members(MaintenanceRun run);

    /** What this member does next. It is also called while a step of this member is running. */
    Directive next(RunFacts facts);
}
