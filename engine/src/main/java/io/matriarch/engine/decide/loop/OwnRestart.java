package io.matriarch.engine.decide.loop;

import io.matriarch.engine.decide.rules.Handovers;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import java.util.Set;

/** When a standby may restart by itself, for example to load copied logical slots. */
final class OwnRestart {

    private static final Set<String> RESTARTING =
            Set.of(
                    MemberState.RESTARTING.text(),
                    MemberState.STARTING.text(),
                    MemberState.STOPPING.text());

    private OwnRestart() {}

    /** The standby streams, no switchover needs it, and no other member is restarting. */
    static boolean isSafe(Situation s) {
        return HaState.of(s) == HaState.FOLLOWING
                && !s.named()
                && !s.primary()
                && s.streaming()
                && !Maintenance.leavesPostgresToOperator(s)
                && !Handovers.isNear(s)
                && s.cluster().members().values().stream()
                        .filter(member -> !member.name().equals(s.me().name()))
                        .map(Member::state)
                        .noneMatch(RESTARTING::contains);
    }
}
