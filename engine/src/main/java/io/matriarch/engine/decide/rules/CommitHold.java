package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Answers;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Cascade;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SyncSites;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * After a promotion or a restart, no standby is connected yet. The primary holds its commits for a
 * healthy standby that is about to connect, for at most {@code maximum_silence_on_syncnode}.
 */
public final class CommitHold {
    /** The standby's member key can change too, and not every DCS reports that in a watch. */
    private static final Duration POLL = Duration.ofMillis(50);

    private static final Duration ASK_AGAIN = Duration.ofMillis(250);

    /** An older request says nothing about the member. */
    private static final Duration RESPONSE_AGE = Duration.ofSeconds(10);

    private static final Set<MemberState> UP_OR_STARTING =
            EnumSet.of(MemberState.RUNNING, MemberState.STARTING, MemberState.RESTARTING);

    private static final Set<Role> PRIMARY_ROLES = EnumSet.of(Role.PRIMARY, Role.DEMOTED);

    private CommitHold() {}

    /** Whether this primary is new, and a healthy standby can still connect in time. */
    static boolean applies(Situation s) {
        Duration limit = s.settings().synchronous().patience();
        return s.isWithin(s.memory().synchrony().primarySince(), limit) && !expected(s).isEmpty();
    }

    /** Lets the leader notice soon that an expected standby has connected, or has failed. */
    public static Move watchStandbys(Situation s, Move move) {
        if (!SynchronousRules.isOn(s) || !applies(s) || !new SyncCandidates(s).fit().isEmpty()) {
            return move;
        }
        Set<String> unasked = new Answers(s, ASK_AGAIN).missing(Set.copyOf(expected(s)));
        return move.probing(new Check.Ask(new TreeSet<>(unasked))).lookAgainAfter(POLL);
    }

    /**
     * Whether this primary hands over because its daemon exits, so no successor may wait for it.
     */
    static boolean isLeavingPrimary(Situation s) {
        return SynchronousRules.isOn(s)
                && s.ordered(Order.Shutdown.class)
                && !Maintenance.leavesPostgresToOperator(s)
                && PRIMARY_ROLES.contains(s.local().role());
    }

    /** The healthy members that will stream from this one, and that its commits may wait for. */
    static List<Member> expected(Situation s) {
        SyncSites sites = new SyncSites(s.settings().synchronous(), s.me().placement());
        return s.cluster().members().values().stream()
                .filter(member -> !member.name().equals(s.me().name()))
                .filter(member -> !member.tags().nosync() && !member.tags().nostream())
                .filter(sites::allows)
                .filter(member -> Cascade.usableUpstream(s.cluster(), member).isEmpty())
                .filter(
                        member ->
                                isStandby(member)
                                        || isFormerPrimary(member) && rejoinsAtOnce(s, member))
                .filter(
                        member ->
                                lastResponse(s, member).filter(CommitHold::showsFailure).isEmpty())
                .toList();
    }

    private static boolean isStandby(Member member) {
        return !isFormerPrimary(member)
                && MemberState.parse(member.state()).filter(UP_OR_STARTING::contains).isPresent();
    }

    private static boolean isFormerPrimary(Member member) {
        return member.role().filter(PRIMARY_ROLES::contains).isPresent();
    }

    /**
     * A former primary that has not shut down cleanly needs a crash recovery and a rewind first.
     * Patroni publishes no final position, and neither does a leader in maintenance mode.
     */
    private static boolean rejoinsAtOnce(Situation s, Member former) {
        boolean alreadyNamed =
                s.primary()
                        && s.local()
                                .status()
                                .orElseThrow()
                                .synchronous()
                                .names()
                                .names()
                                .contains(former.name());
        boolean shutDownCleanly =
                s.cluster()
                        .status()
                        .finalPosition()
                        .filter(
                                last ->
                                        last.leader().equals(former.name())
                                                && last.successor().isEmpty()
                                                && !s.primary())
                        .isPresent();
        boolean mayHaveShutDownCleanly =
                lastResponse(s, former)
                        .flatMap(PeerAnswer::status)
                        .filter(
                                status ->
                                        status.patroni() || Maintenance.leavesPostgresToOperator(s))
                        .isPresent();
        return MemberState.parse(former.state()).filter(MemberState::isFailure).isEmpty()
                && (alreadyNamed || shutDownCleanly || mayHaveShutDownCleanly);
    }

    private static Optional<PeerAnswer> lastResponse(Situation s, Member member) {
        return Optional.ofNullable(s.peers().get(member.name()))
                .filter(answer -> !answer.pending())
                .filter(answer -> s.isWithin(OptionalLong.of(answer.askedAt()), RESPONSE_AGE));
    }

    private static boolean showsFailure(PeerAnswer answer) {
        return answer.status().isEmpty()
                || answer.status()
                        .flatMap(PeerStatus::election)
                        .filter(ElectionReport::diverged)
                        .isPresent();
    }
}
