package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.rules.CrashReleases;
import io.matriarch.engine.decide.state.CrashMemory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The switchovers, restarts and clean stops that this member has seen in the DCS, and the problems
 * that are a normal part of them. Only log levels depend on this. Immutable.
 */
public final class PlannedChanges {
    /** Before the first cycle. */
    public static final PlannedChanges NONE = new PlannedChanges(Map.of(), Optional.empty());

    /** How long a planned change may interrupt a server. */
    private static final Duration INTERRUPTION = Duration.ofSeconds(30);

    /** How long a member may stay away, which is enough for a reboot. */
    private static final Duration ABSENCE = Duration.ofMinutes(5);

    /** The checks can notice this much later that a change has ended. */
    private static final Duration CHECK_DELAY = Duration.ofSeconds(15);

    private record Change(long beganAt, OptionalLong endedAt) {}

    /** What one cycle shows of a change. */
    private enum Phase {
        ANNOUNCED,
        UNKNOWN,
        COMPLETE,
        FAILED
    }

    private final Map<String, Change> ofMembers;
    private final Optional<Change> ofLeader;

    private PlannedChanges(Map<String, Change> ofMembers, Optional<Change> ofLeader) {
        this.ofMembers = ofMembers;
        this.ofLeader = ofLeader;
    }

    /** Call this in each cycle, because the DCS shows a request or a stop only for a moment. */
    public PlannedChanges next(Situation s) {
        if (s.view().isEmpty()) {
            return this;
        }
        Map<String, Change> members = new HashMap<>(ofMembers);
        members.values().removeIf(change -> s.now() - change.beganAt() > ABSENCE.toNanos());
        for (Member member : s.cluster().members().values()) {
            members.compute(
                    member.name(),
                    (name, old) ->
                            next(Optional.ofNullable(old), phase(s, member), s).orElse(null));
        }
        members.values().removeIf(change -> isOver(change, s));
        return new PlannedChanges(
                members, next(ofLeader, leaderPhase(s), s).filter(change -> !isOver(change, s)));
    }

    private static Optional<Change> next(Optional<Change> old, Phase phase, Situation s) {
        Optional<Change> open = old.filter(change -> change.endedAt().isEmpty());
        return switch (phase) {
            case ANNOUNCED -> open.or(() -> Optional.of(new Change(s.now(), OptionalLong.empty())));
            case UNKNOWN -> old;
            case COMPLETE ->
                    open.map(change -> new Change(change.beganAt(), OptionalLong.of(s.now())))
                            .or(() -> old);
            case FAILED -> Optional.empty();
        };
    }

    private static boolean isOver(Change change, Situation s) {
        return change.endedAt().isPresent() && !s.isWithin(change.endedAt(), CHECK_DELAY);
    }

    private static Phase phase(Situation s, Member member) {
        boolean local = member.name().equals(s.me().name());
        Optional<MemberState> state =
                local ? Optional.of(s.local().state()) : MemberState.parse(member.state());
        if (state.filter(MemberState::isFailure).isPresent()
                || isInCrashHandover(s, member.name())) {
            return Phase.FAILED;
        }
        if (state.filter(MemberState::isStopOrRestart).isPresent()) {
            return Phase.ANNOUNCED;
        }
        boolean serves =
                s.cluster().isLeader(member.name())
                        ? member.isPrimary() || s.followsOtherSite()
                        : Problems.replicates(member);
        return member.isRunning() && serves ? Phase.COMPLETE : Phase.UNKNOWN;
    }

    /** The crashed leader stops its server, but not as planned. */
    private static boolean isInCrashHandover(Situation s, String name) {
        CrashMemory crash = s.memory().crash();
        return name.equals(s.me().name()) && crash.attempt().isPresent()
                || crash.offered().filter(it -> it.offer().leader().equals(name)).isPresent()
                || CrashReleases.ofLastTerm(s).filter(it -> it.leader().equals(name)).isPresent();
    }

    private static Phase leaderPhase(Situation s) {
        Phase phase = s.leaderMember().map(member -> phase(s, member)).orElse(Phase.UNKNOWN);
        boolean announced = isSwitchoverDue(s) || s.unlocked() && hasLastLeaderStopped(s);
        return announced && phase != Phase.FAILED ? Phase.ANNOUNCED : phase;
    }

    private static boolean isSwitchoverDue(Situation s) {
        ClusterView view = s.cluster();
        return view.failover()
                .filter(request -> request.leader().isPresent())
                .filter(
                        request ->
                                request.scheduledAt()
                                        .filter(at -> at.toInstant().isAfter(s.wall()))
                                        .isEmpty())
                .isPresent();
    }

    /**
     * A leader that was fenced is stopped too, but its lease has expired instead. In maintenance
     * mode, no leader is fenced, and a release leaves no mark.
     */
    private static boolean hasLastLeaderStopped(Situation s) {
        return Problems.lastLeader(s)
                .filter(name -> s.hasReleased(name) || s.settings().pause())
                .filter(name -> phase(s, s.member(name)) == Phase.ANNOUNCED)
                .isPresent();
    }

    /** Whether a planned change explains a problem that has been reported for this long. */
    public boolean explains(Problem problem, Duration age) {
        boolean ofMember = problem.member().filter(ofMembers::containsKey).isPresent();
        boolean any = ofLeader.isPresent() || !ofMembers.isEmpty();
        boolean brief = age.compareTo(INTERRUPTION) < 0;
        boolean tolerable =
                brief
                        || problem.severity() == Problem.Severity.WARNING
                                && age.compareTo(ABSENCE) < 0;
        return ProblemCode.parse(problem.code())
                .filter(
                        code ->
                                switch (code) {
                                    case NO_PRIMARY -> ofLeader.isPresent() && brief;
                                    case POSTGRES_DOWN, SHUTDOWN_BLOCKED -> ofMember && brief;
                                    case NOT_STREAMING ->
                                            (ofMember || ofLeader.isPresent()) && brief;
                                    case MEMBER_DOWN, MEMBER_UNREACHABLE -> ofMember && tolerable;
                                    case NO_FAILOVER_CANDIDATE, RAFT_NO_SPARE_VOTER ->
                                            any && tolerable;
                                    default -> false;
                                })
                .isPresent();
    }
}
