package io.matriarch.engine.decide.loop;

import io.matriarch.engine.decide.rules.Handovers;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.rules.SynchronousRules;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Cascade;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.SlotName;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/** When a standby may restart by itself, for example to load copied logical slots. */
final class OwnRestart {

    private static final Set<String> RESTARTING =
            Set.of(
                    MemberState.RESTARTING.text(),
                    MemberState.STARTING.text(),
                    MemberState.STOPPING.text());

    /** The other standby may never return, and a failover until then would lose the slots. */
    private static final Duration LAST_STANDBY_LIMIT = Duration.ofSeconds(30);

    private OwnRestart() {}

    /** Remembers since when the restart waits only for another standby. */
    static Situation observe(Situation s, boolean needed) {
        OptionalLong before = s.memory().requests().lastStandbySince();
        OptionalLong since =
                needed && isQuiet(s) && isLastStandby(s)
                        ? OptionalLong.of(before.orElse(s.now()))
                        : OptionalLong.empty();
        return since.equals(before)
                ? s
                : s.withMemory(s.memory().withRequests(it -> it.withLastStandbySince(since)));
    }

    static boolean isSafe(Situation s) {
        long waited = s.now() - s.memory().requests().lastStandbySince().orElse(s.now());
        return isQuiet(s) && (!isLastStandby(s) || waited >= LAST_STANDBY_LIMIT.toNanos());
    }

    /**
     * A standby that cannot stream acknowledges no commit, so it waits for no other standby. It
     * does wait for the end of an election or a switchover, which may need its WAL.
     */
    static boolean mayRestartToStream(Situation s) {
        HaState state = HaState.of(s);
        return (state == HaState.STANDBY_LEADER
                        || state == HaState.FOLLOWING && hasRunningLeader(s))
                && !s.primary()
                && !s.streaming()
                && !Maintenance.leavesPostgresToOperator(s)
                && !Handovers.isNear(s);
    }

    private static boolean hasRunningLeader(Situation s) {
        return s.namesOtherLeader()
                && s.leaderMember()
                        .filter(
                                it ->
                                        it.isRunning()
                                                && (it.isPrimary()
                                                        || !StandbyCluster.allowsWrites(s)))
                        .isPresent();
    }

    /** The leader has another standby, or had one lately, but none could take this one's place. */
    private static boolean isLastStandby(Situation s) {
        ClusterView view = s.cluster();
        List<Member> others =
                view.members().values().stream()
                        .filter(it -> !it.name().equals(s.me().name()) && !view.isLeader(it.name()))
                        .filter(it -> !it.tags().nostream())
                        .filter(it -> Cascade.usableUpstream(view, it).isEmpty())
                        .toList();
        Set<String> absent = new TreeSet<>(view.status().retainSlots());
        view.members().keySet().forEach(name -> absent.remove(SlotName.of(name)));
        return !(others.isEmpty() && absent.isEmpty())
                && others.stream().noneMatch(it -> canTakeOver(s, it));
    }

    /** A synchronous standby that is about to restart publishes the tag {@code nosync}. */
    private static boolean canTakeOver(Situation s, Member standby) {
        return standby.isRunning()
                && Cascade.isStreaming(standby)
                && !(SynchronousRules.isOn(s) && standby.tags().nosync());
    }

    /** The standby streams, no switchover needs it, and no other member is restarting. */
    private static boolean isQuiet(Situation s) {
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
