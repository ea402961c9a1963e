package io.matriarch.engine.procedure;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.MaintenanceRun;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The input of a procedure's decision. The members were asked after the DCS was read.
 *
 * @param loopView the last read of the HA loop, which can be older
 * @param members those that have responded, and this one
 * @param unreachable the other members of the run, and how long each has not responded
 * @param last the result of this member's last step
 * @param stalledFor the time since any member has made progress
 * @param leaderlessFor the time since this member has seen a leader key
 * @param serverRuns whether this member's PostgreSQL is running
 * @param position see {@link ProcedurePort#position}
 * @param wall only for what is recorded
 */
public record RunFacts(
        String me,
        ClusterView view,
        Optional<ClusterView> loopView,
        MaintenanceRun run,
        Map<String, MemberProgress> members,
        Map<String, Duration> unreachable,
        StepResult last,
        Duration stalledFor,
        Duration leaderlessFor,
        boolean serverRuns,
        Lsn position,
        Instant wall) {

    public List<String> unreachableFor(Duration time) {
        return unreachable.keySet().stream()
                .filter(name -> unreachable.get(name).compareTo(time) >= 0)
                .toList();
    }

    public boolean hasStalledFor(Duration time) {
        return stalledFor.compareTo(time) >= 0;
    }

    /** The first failure that a member reports, with that member's name. */
    public Optional<String> failure() {
        return members.entrySet().stream()
                .flatMap(
                        entry ->
                                entry
                                        .getValue()
                                        .failure()
                                        .map(reason -> entry.getKey() + ": " + reason)
                                        .stream())
                .findFirst();
    }

    /** No member runs a step, or can still begin one for an earlier revision of the run. */
    public boolean isSettled() {
        return unreachable.isEmpty()
                && members.values().stream()
                        .allMatch(
                                member ->
                                        member.running().isEmpty()
                                                && member.revision().equals(run.revision()));
    }
}
