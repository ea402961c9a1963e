package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.port.PostgresStatus;
import java.util.Optional;
import java.util.Set;

/**
 * When a standby may be restarted without an operator's word, because it takes over logical slots
 * only so: while nobody needs it. That commits do not wait for it is seen to by the restart itself.
 */
public final class SlotRestart {
    private static final Set<String> ON_THE_WAY =
            Set.of(
                    MemberState.RESTARTING.text(),
                    MemberState.STARTING.text(),
                    MemberState.STOPPING.text());

    private SlotRestart() {}

    /** The slots wait only once it is this standby's turn, so that is not checked here. */
    public static boolean mayBegin(Situation s) {
        return s.order().isEmpty() && mayGoOn(s);
    }

    /** Whether one that was ordered and has not begun is still harmless. */
    public static boolean mayGoOn(Situation s) {
        return follows(s)
                && !handoverIsNear(s)
                && s.cluster().members().values().stream()
                        .filter(member -> !member.name().equals(s.me().name()))
                        .map(Member::state)
                        .noneMatch(ON_THE_WAY::contains);
    }

    private static boolean follows(Situation s) {
        boolean anotherLeads =
                s.view().flatMap(ClusterView::leader).isPresent() && !s.named() && !s.leading();
        return anotherLeads
                && !s.paused()
                && !s.fencing()
                && s.action().isEmpty()
                && s.local().status().filter(PostgresStatus::inRecovery).isPresent()
                && s.local().status().filter(PostgresStatus::streaming).isPresent();
    }

    private static boolean handoverIsNear(Situation s) {
        Optional<FailoverRequest> request =
                s.view().flatMap(ClusterView::failover).filter(asked -> !asked.isEmpty());
        return request.isPresent()
                && request.get()
                        .scheduledAt()
                        .filter(at -> at.toInstant().isAfter(s.wall().plus(s.settings().ttl())))
                        .isEmpty();
    }
}
