package io.matriarch.engine.restore;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.procedure.Directive;
import java.util.Optional;

/**
 * A step of a restore with its arguments.
 *
 * @param checkpoint for {@code STOP}: the primary's shutdown checkpoint, if it must be replayed
 *     first
 * @param highestTimeline for {@code SWITCH}: the new timeline gets a higher number
 * @param leader for {@code REJOIN}: the member to follow
 */
public record RestoreTask(
        RestoreStep kind,
        RestoreOrder order,
        Optional<Lsn> checkpoint,
        int highestTimeline,
        Optional<String> leader)
        implements Directive.Run {
    public static RestoreTask of(RestoreStep kind, RestoreOrder order) {
        return new RestoreTask(kind, order, Optional.empty(), 0, Optional.empty());
    }

    static RestoreTask stopAfter(Lsn checkpoint, RestoreOrder order) {
        return new RestoreTask(
                RestoreStep.STOP, order, Optional.of(checkpoint), 0, Optional.empty());
    }

    static RestoreTask switchAbove(int timeline, RestoreOrder order) {
        return new RestoreTask(
                RestoreStep.SWITCH, order, Optional.empty(), timeline, Optional.empty());
    }

    static RestoreTask rejoin(String leader, RestoreOrder order) {
        return new RestoreTask(RestoreStep.REJOIN, order, Optional.empty(), 0, Optional.of(leader));
    }

    @Override
    public String step() {
        return kind.label(order);
    }
}
