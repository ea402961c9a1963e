package io.matriarch.benchmark;

import io.matriarch.benchmark.Results.Mark;
import io.matriarch.benchmark.costs.HostUse;
import io.matriarch.benchmark.measuring.Figures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * The figures of {@link GeneratedBenchmark}, and their targets.
 *
 * @param lease of the Matriarch cluster
 * @param embeddedRaft whether the daemons of that cluster are also its DCS
 * @param synchronous whether commits waited for a standby
 * @param history whether the database had a history of writes at each fault
 */
record GeneratedResults(
        Duration lease,
        boolean embeddedRaft,
        boolean synchronous,
        boolean history,
        List<IdleMember> idle,
        List<Outage> outages) {
    private static final double CPU_OF_BASELINE = 1.0 / 3;
    private static final double CPU_OF_BASELINE_ON_ETCD = 0.5;
    private static final double CPU_OF_PATRONI = 1.5;
    private static final Duration BEYOND_LEASE = Duration.ofSeconds(1);
    private static final Duration AFTER_CRASH = Duration.ofSeconds(2);
    private static final Duration AFTER_DCS_OUTAGE = Duration.ofSeconds(2);

    /** A cluster that is measured. */
    enum Subject {
        MATRIARCH("Matriarch"),
        BASELINE("Baseline"),
        PATRONI("Patroni + etcd");

        private final String title;

        Subject(String title) {
            this.title = title;
        }

        String title() {
            return title;
        }
    }

    /**
     * @param dcsLeader whether its host has the leader of embedded Raft or of etcd
     */
    record IdleMember(Subject subject, boolean primary, boolean dcsLeader, HostUse.Rate use) {}

    /**
     * @param dcsLeader whether the primary's host had the leader of embedded Raft or of etcd
     */
    record Outage(Subject subject, boolean dcsLeader, Round round) {}

    List<Mark> marks() {
        List<Mark> marks = new ArrayList<>();
        if (embeddedRaft) {
            addCpuMark(marks, Subject.BASELINE, CPU_OF_BASELINE);
            addCpuMark(marks, Subject.PATRONI, CPU_OF_PATRONI);
        } else {
            addCpuMark(marks, Subject.BASELINE, CPU_OF_BASELINE_ON_ETCD);
        }
        List<Outage> lost = outages(Subject.MATRIARCH, Fault.NODE_LOST);
        if (!lost.isEmpty()) {
            double longest = millis(lost).max();
            long limit = lease.plus(BEYOND_LEASE).toMillis();
            String text = "node lost: longest outage %.0f ms (target: at most %d ms)";
            marks.add(new Mark(format(text, longest, limit), longest <= limit));
        }
        if (history) {
            addMedianMark(
                    marks,
                    Fault.BACKEND_KILLED,
                    "outage",
                    GeneratedResults::outageNanos,
                    AFTER_CRASH);
            addMedianMark(
                    marks,
                    Fault.POSTMASTER_KILLED,
                    "outage",
                    GeneratedResults::outageNanos,
                    AFTER_CRASH);
        }
        addMedianMark(
                marks,
                Fault.DCS_OUTAGE,
                "time from its return to a commit",
                Round::resumedNanos,
                AFTER_DCS_OUTAGE);
        for (Fault fault : Fault.values()) {
            List<Outage> ours = outages(Subject.MATRIARCH, fault);
            List<Outage> patronis = outages(Subject.PATRONI, fault);
            // With its longer lease, Patroni stops writes later in a DCS outage.
            if (!ours.isEmpty() && !patronis.isEmpty() && fault != Fault.DCS_OUTAGE) {
                double ratio = millis(ours).median() / millis(patronis).median();
                String text = "%s: %.2f times Patroni's median outage (target: below 1)";
                marks.add(new Mark(format(text, fault.title(), ratio), ratio < 1));
            }
        }
        List<Outage> ours = outages.stream().filter(it -> it.subject == Subject.MATRIARCH).toList();
        if (!ours.isEmpty()) {
            long overlaps = ours.stream().filter(it -> it.round.overlapNanos() > 0).count();
            marks.add(new Mark("Matriarch rounds with split-brain: " + overlaps, overlaps == 0));
        }
        if (!ours.isEmpty() && synchronous) {
            long commits = lostCommits(ours);
            marks.add(new Mark("Matriarch's lost commits: " + commits, commits == 0));
        }
        return marks;
    }

    private void addMedianMark(
            List<Mark> marks,
            Fault fault,
            String what,
            Function<Round, OptionalLong> nanos,
            Duration limit) {
        Optional<Figures> figures = millis(outages(Subject.MATRIARCH, fault), nanos);
        if (figures.isPresent()) {
            double median = figures.get().median();
            String text = "%s: median %s %.0f ms (target: at most %d ms)";
            marks.add(
                    new Mark(
                            format(text, fault.title(), what, median, limit.toMillis()),
                            median <= limit.toMillis()));
        }
    }

    /** Compares the means of all members, because the DCS leader can be on any host. */
    private void addCpuMark(List<Mark> marks, Subject other, double limit) {
        OptionalDouble ours = meanCpu(Subject.MATRIARCH);
        OptionalDouble theirs = meanCpu(other);
        if (ours.isPresent() && theirs.isPresent()) {
            double ratio = ours.getAsDouble() / theirs.getAsDouble();
            String text =
                    "idle CPU of the mean member: %.2f times that of %s (target: at most %.2f)";
            marks.add(new Mark(format(text, ratio, other.title(), limit), ratio <= limit));
        }
    }

    private OptionalDouble meanCpu(Subject subject) {
        return mean(members(subject), HostUse.Rate::cpuSecondsPerMinute);
    }

    /** The tables and the targets, as Markdown. */
    String text() {
        StringBuilder text = new StringBuilder();
        if (!idle.isEmpty()) {
            text.append(
                    "| Idle | Member | CPU, s per minute | RSS, MiB | Written, KiB per minute |\n");
            text.append("|---|---|---|---|---|\n");
            for (Subject subject : Subject.values()) {
                text.append(idleRows(subject));
            }
            text.append('\n');
        }
        if (!outages.isEmpty()) {
            text.append("| Fault | Cluster | Rounds | Of them on the DCS leader's host")
                    .append(" | Write outage, ms: median (min to max) | Daemon exits after, ms |")
                    .append(
                            " First commit after the DCS returns, ms | Leader changes | Lost commits |\n")
                    .append("|---|---|---|---|---|---|---|---|---|\n");
            for (Fault fault : Fault.values()) {
                for (Subject subject : Subject.values()) {
                    text.append(outageRow(subject, fault));
                }
            }
            text.append('\n');
        }
        for (Mark mark : marks()) {
            text.append(mark.met() ? "- met: " : "- NOT MET: ").append(mark.text()).append('\n');
        }
        return text.toString();
    }

    private String idleRows(Subject subject) {
        List<IdleMember> members = members(subject);
        StringBuilder rows = new StringBuilder();
        for (IdleMember member : members) {
            String role = member.primary ? "leader" : "standby";
            rows.append(idleRow(role + (member.dcsLeader ? ", DCS leader" : ""), List.of(member)));
        }
        return members.isEmpty() ? "" : rows + idleRow("mean", members);
    }

    private static String idleRow(String title, List<IdleMember> members) {
        return format(
                "| %s | %s | %.2f | %.0f | %.0f |\n",
                members.get(0).subject.title(),
                title,
                mean(members, HostUse.Rate::cpuSecondsPerMinute).orElseThrow(),
                mean(members, HostUse.Rate::residentMib).orElseThrow(),
                mean(members, HostUse.Rate::writtenKibPerMinute).orElseThrow());
    }

    private String outageRow(Subject subject, Fault fault) {
        List<Outage> rounds = outages(subject, fault);
        if (rounds.isEmpty()) {
            return "";
        }
        return format(
                "| %s | %s | %d | %d | %s | %s | %s | %d | %d |\n",
                fault.title(),
                subject.title(),
                rounds.size(),
                rounds.stream().filter(Outage::dcsLeader).count(),
                range(millis(rounds)),
                millis(rounds, Round::exitNanos).map(GeneratedResults::range).orElse(""),
                millis(rounds, Round::resumedNanos).map(GeneratedResults::range).orElse(""),
                rounds.stream()
                        .filter(it -> !it.round.successor().equals(it.round.primary()))
                        .count(),
                lostCommits(rounds));
    }

    private List<IdleMember> members(Subject subject) {
        return idle.stream().filter(it -> it.subject == subject).toList();
    }

    private List<Outage> outages(Subject subject, Fault fault) {
        return outages.stream()
                .filter(it -> it.subject == subject && it.round.fault() == fault)
                .toList();
    }

    private static OptionalDouble mean(
            List<IdleMember> members, ToDoubleFunction<HostUse.Rate> of) {
        return members.stream().map(IdleMember::use).mapToDouble(of).average();
    }

    private static Figures millis(List<Outage> rounds) {
        return Figures.of(rounds.stream().mapToDouble(it -> it.round.outageMillis()).toArray());
    }

    /** Empty if no round has the figure. */
    private static Optional<Figures> millis(
            List<Outage> rounds, Function<Round, OptionalLong> nanos) {
        double[] values =
                rounds.stream()
                        .flatMapToLong(it -> nanos.apply(it.round).stream())
                        .mapToDouble(value -> value / 1e6)
                        .toArray();
        return values.length == 0 ? Optional.empty() : Optional.of(Figures.of(values));
    }

    private static OptionalLong outageNanos(Round round) {
        return OptionalLong.of(round.outageNanos());
    }

    private static long lostCommits(List<Outage> rounds) {
        return rounds.stream().mapToLong(it -> it.round.lostCommits()).sum();
    }

    private static String range(Figures figures) {
        return format("%.0f (%.0f to %.0f)", figures.median(), figures.min(), figures.max());
    }

    private static String format(String text, Object... values) {
        return String.format(Locale.ROOT, text, values);
    }
}
