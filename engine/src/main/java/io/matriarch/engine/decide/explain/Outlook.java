package io.matriarch.engine.decide.explain;

import io.matriarch.engine.decide.lease.LeaseStatus;
import io.matriarch.engine.decide.rules.CutOff;
import io.matriarch.engine.decide.rules.Failsafe;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Explanation.Prospect;
import io.matriarch.engine.model.Explanation.Succession;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.model.Settings.SynchronousMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** The words for what comes if the leader or the store is lost. */
final class Outlook {
    /** With these problems, neither synchronous mode nor the lag limits the data loss. */
    private static final List<ProblemCode> UNBOUNDED_LOSS =
            List.of(ProblemCode.MULTIPLE_PRIMARIES, ProblemCode.DUPLICATE_STANDBY);

    private final Situation here;
    private final ClusterView cluster;
    private final List<Problem> problems;

    Outlook(Situation here, ClusterView cluster, List<Problem> problems) {
        this.problems = problems;
        this.here = here;
        this.cluster = cluster;
    }

    Succession withoutLeader(List<Prospect> prospects) {
        List<Prospect> first = prospects.stream().filter(Prospect::first).toList();
        List<String> names = first.stream().map(Prospect::name).toList();
        OptionalLong risk = risk(first);
        Duration ttl = cluster.leader().isPresent() ? here.lease().effectiveTtl() : Duration.ZERO;
        List<String> others =
                prospects.stream()
                        .filter(one -> one.eligible() && !one.first())
                        .map(Prospect::name)
                        .toList();
        String next =
                names.isEmpty() || others.isEmpty()
                        ? either(names)
                        : either(names)
                                + " (or "
                                + either(others)
                                + ", if it has more WAL by then)";
        return new Succession(
                names,
                risk,
                ttl,
                sentence(next, others.isEmpty(), risk, ttl) + CrashOutlook.backlog(here, names));
    }

    private static OptionalLong risk(List<Prospect> first) {
        return first.stream().anyMatch(one -> one.missing().isEmpty())
                ? OptionalLong.empty()
                : first.stream().mapToLong(one -> one.missing().getAsLong()).max();
    }

    /**
     * @param nobody not even later
     */
    private String sentence(String next, boolean nobody, OptionalLong risk, Duration ttl) {
        String late = nobody ? "" : " immediately";
        if (cluster.leader().isEmpty()) {
            return next.isEmpty()
                    ? "There is no leader, and no member can take over"
                            + late
                            + "; see the reasons below"
                    : "There is no leader; " + next + " is about to take over";
        }
        String leader = cluster.leader().get();
        if (isLeaderLost()) {
            return next.isEmpty()
                    ? "When the lease of "
                            + leader
                            + " expires, no member will take over"
                            + late
                            + "; see the reasons below"
                    : next
                            + " will take over when the lease of "
                            + leader
                            + " expires. "
                            + loss(
                                    risk,
                                    "Data loss: at least %d bytes of WAL, and any later commits that were not replicated");
        }
        if (next.isEmpty()) {
            return "If the host of "
                    + leader
                    + " failed now, no member would take over"
                    + late
                    + "; see the reasons below";
        }
        return "If the host of "
                + leader
                + " failed now, "
                + next
                + " would take over when the leader lease expires, "
                + within(ttl.toSeconds() + " s (ttl)")
                + ". "
                + lossAtCurrentLag(risk);
    }

    /** The time of a takeover, which is no upper bound while a Raft voter is slow. */
    String within(String time) {
        return has(ProblemCode.RAFT_VOTER_SLOW)
                ? "possibly long after " + time + ", because a Raft voter is slow"
                : "within " + time;
    }

    String lossAtCurrentLag(OptionalLong risk) {
        return loss(risk, "At the current lag, %d bytes of WAL would be lost");
    }

    /** Its lease has not expired yet, but neither its daemon nor its PostgreSQL responds. */
    private boolean isLeaderLost() {
        return hasNoPrimary()
                && cluster.leader()
                        .map(here.peers()::get)
                        .filter(answer -> answer.status().isEmpty())
                        .isPresent();
    }

    boolean hasNoPrimary() {
        return has(ProblemCode.NO_PRIMARY);
    }

    private boolean has(ProblemCode code) {
        return problems.stream().anyMatch(problem -> problem.is(code));
    }

    static String either(List<String> names) {
        return names.stream().collect(Collectors.joining(" or "));
    }

    private String loss(OptionalLong risk, String amount) {
        for (ProblemCode code : UNBOUNDED_LOSS) {
            if (has(code)) {
                return "Acknowledged commits could be lost; see the problem " + code.key();
            }
        }
        if (here.followsOtherSite()) {
            return "No data would be lost, because the primary cluster has all WAL";
        }
        if (isSynchronous()) {
            return "No acknowledged commit would be lost";
        }
        return risk.isEmpty()
                ? "The amount of data loss is unknown"
                : amount.replace("%d", Long.toString(risk.getAsLong()));
    }

    /** What the leader does without the store, by the terms of its lease. */
    String withoutStore() {
        if (cluster.leader().isEmpty() || hasNoPrimary()) {
            return here.view().isEmpty()
                    ? "The DCS is unreachable: no member can acquire the leader lease"
                    : "If the DCS became unreachable now, no member could acquire the leader lease";
        }
        String leader = cluster.leader().get();
        if (here.followsOtherSite()) {
            return "During a DCS outage, " + leader + " keeps replicating from the primary cluster";
        }
        boolean silent = here.view().isEmpty();
        Optional<String> objection = Failsafe.objectionIfSilent(here, cluster);
        if (objection.filter(String::isEmpty).isPresent()) {
            return (silent ? "The DCS is unreachable: " : "If the DCS became unreachable now, ")
                    + leader
                    + (silent ? " keeps" : " would keep")
                    + " accepting writes as long as it reaches all members (failsafe_mode)";
        }
        if (here.settings().pause()) {
            return "During a DCS outage, "
                    + leader
                    + " keeps accepting writes because maintenance mode is on";
        }
        return (silent ? "The DCS is unreachable: " : "If the DCS became unreachable now, ")
                + leader
                + (silent ? " accepts" : " would accept")
                + " writes for at most "
                + writing(silent).toSeconds()
                + " s more"
                + (silent ? "" : earlyStopText())
                + ", then "
                + (silent ? "becomes" : "become")
                + " read-only. No member can take over until the DCS is back"
                + objection.map(why -> ". Failsafe mode does not apply because " + why).orElse("");
    }

    /** When {@link CutOff} would stop the primary, if that is before the end of its lease. */
    private String earlyStopText() {
        Duration delay = CutOff.stopDelay(here);
        boolean commitsWait =
                isSynchronous()
                        && (here.settings().synchronous().strict()
                                || !cluster.sync().voters().isEmpty());
        return commitsWait || delay.compareTo(writing(false)) >= 0
                ? ""
                : " (" + delay.toSeconds() + " s if no standby is streaming)";
    }

    private boolean isSynchronous() {
        return here.settings().synchronousMode() != SynchronousMode.OFF
                && !cluster.sync().isEmpty();
    }

    private Duration writing(boolean silent) {
        LeaseStatus lease = here.lease();
        if (silent && lease.held()) {
            return Duration.ofNanos(Math.max(0, lease.stopAt() - here.now()));
        }
        long passed = silent ? here.now() - here.silentSince().orElse(here.now()) : 0;
        Duration whole = lease.effectiveTtl().minus(lease.margin()).minus(lease.stopBudget());
        return Duration.ofNanos(Math.max(0, whole.toNanos() - passed));
    }
}
