package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.port.BackupState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** A member's problems, and since when each has lasted. Immutable. */
public final class ProblemTracker {
    /** Before the first check. */
    public static final ProblemTracker EMPTY =
            new ProblemTracker(Map.of(), List.of(), OptionalLong.empty());

    private final Map<Key, Start> starts;
    private final List<Problem> problems;

    /** The last check at which maintenance mode or a failure of the DCS prevented a failover. */
    private final OptionalLong blockedAt;

    private record Key(ProblemCode code, Optional<String> member) {}

    /** Grace periods use the monotonic time, and the wall time is only shown. */
    private record Start(long nanos, Instant wall) {}

    private ProblemTracker(Map<Key, Start> starts, List<Problem> problems, OptionalLong blockedAt) {
        this.blockedAt = blockedAt;
        this.starts = starts;
        this.problems = problems;
    }

    /** Runs all checks. */
    public ProblemTracker next(ProblemFacts facts) {
        Situation s = facts.situation();
        List<Finding> findings = new ArrayList<>();
        findings.addAll(new DcsChecks(s, facts.dcs()).check());
        CrossSiteChecks.check(s).ifPresent(findings::add);
        // Of two findings of a gap, the first one is reported, and this one has the exact cause.
        ArchiveChecks.check(facts).ifPresent(findings::add);
        Optional<BackupState> backups = facts.backups().filter(any -> !s.namesOtherLeader());
        backups.ifPresent(it -> findings.addAll(new BackupChecks(s, it).check()));
        RestoreTestChecks.check(s, backups).ifPresent(findings::add);
        findings.addAll(new AvailabilityChecks(facts).check());
        findings.addAll(new CommitChecks(facts).check());
        findings.addAll(new DiskChecks(facts).check());
        findings.addAll(new FaultChecks(facts).check());
        findings.addAll(new ReplicationChecks(facts).check());
        findings.addAll(LogicalSlotChecks.check(s));
        findings.addAll(HostDefectChecks.check(s));
        findings.addAll(
                new ClusterChecks(facts, this, new OutageCauses(s, findings, problems)).check());
        DiscardedCommitsCheck.check(facts).ifPresent(findings::add);
        dropEffects(findings);

        Map<Key, Start> next = new HashMap<>();
        List<Problem> reported = new ArrayList<>();
        for (Finding finding : findings) {
            Key key = new Key(finding.code(), finding.member());
            Start start =
                    starts.getOrDefault(
                            key,
                            new Start(
                                    s.now() - finding.age().toNanos(),
                                    s.wall().minus(finding.age())));
            if (next.putIfAbsent(key, start) == null
                    && s.now() - start.nanos() >= finding.code().grace().toNanos()) {
                reported.add(finding.toProblem(start.wall()));
            }
        }
        boolean blocked = s.settings().pause() || DcsChecks.isFailing(s, facts.dcs());
        return new ProblemTracker(
                next,
                reported.stream().sorted(Problem.ORDER).toList(),
                blocked ? OptionalLong.of(s.now()) : blockedAt);
    }

    /** Removes findings that only repeat another one, so that the list starts with the cause. */
    private static void dropEffects(List<Finding> findings) {
        if (findings.stream().anyMatch(finding -> finding.code() == ProblemCode.NO_PRIMARY)) {
            findings.removeIf(finding -> finding.code() == ProblemCode.NOT_STREAMING);
        }
        // A standby starts no WAL receiver while its replay is blocked.
        List<Optional<String>> blocked =
                findings.stream()
                        .filter(finding -> finding.code() == ProblemCode.REPLAY_BLOCKED)
                        .map(Finding::member)
                        .toList();
        findings.removeIf(
                finding ->
                        finding.code() == ProblemCode.NOT_STREAMING
                                && blocked.contains(finding.member()));
        List<Optional<String>> explained =
                findings.stream().filter(ProblemTracker::isCause).map(Finding::member).toList();
        findings.removeIf(
                finding ->
                        (finding.code() == ProblemCode.POSTGRES_DOWN
                                        || finding.code() == ProblemCode.DUTY_FAILING)
                                && explained.contains(finding.member()));
    }

    private static boolean isCause(Finding finding) {
        return switch (finding.code()) {
            case DIVERGED, WAL_GONE, AUTHENTICATION_FAILED, SHUTDOWN_BLOCKED -> true;
            case PRIMARY_CANNOT_COMMIT, POSTGRES_NOT_RESPONDING, COMMAND_HANGING -> true;
            default -> false;
        };
    }

    /** The findings that have lasted for their grace period, the most urgent first. */
    public List<Problem> problems() {
        return problems;
    }

    /** There is no finding, not even one in its grace period. */
    public boolean isEmpty() {
        return starts.isEmpty();
    }

    /** There is a finding that only the responses of the other members can confirm or end. */
    boolean dependsOnSurvey() {
        return starts.keySet().stream()
                .anyMatch(key -> ClusterChecks.FROM_SURVEY.contains(key.code()));
    }

    /** There is such a finding, perhaps in its grace period. */
    public boolean has(ProblemCode code) {
        return starts.keySet().stream().anyMatch(key -> key.code() == code);
    }

    /** The part of this past time that came after maintenance mode and failures of the DCS. */
    Duration whileFailoverWasPossible(Duration time, long now) {
        return blockedAt.isEmpty()
                ? time
                : Duration.ofNanos(Math.min(time.toNanos(), now - blockedAt.getAsLong()));
    }

    /**
     * How long this member has had the finding; zero if it has not.
     *
     * @param member empty for a finding about the whole cluster
     */
    Duration age(ProblemCode code, Optional<String> member, long now) {
        Start start = starts.get(new Key(code, member));
        return start == null ? Duration.ZERO : Duration.ofNanos(now - start.nanos());
    }
}
