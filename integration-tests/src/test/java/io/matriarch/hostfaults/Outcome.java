package io.matriarch.hostfaults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What was observed in one cell, and which promises that breaks.
 *
 * @param primaries the members that acknowledged commits, in order, once for each timeline
 * @param pauses from the start of the fault until the cluster was healthy again
 * @param recovery empty if the cluster did not become healthy again
 * @param safetyViolations lost commits and split-brain
 * @param serviceRestarts how often a daemon or etcd exited and was started again
 */
record Outcome(
        Cell cell,
        List<Role> primaries,
        WritePauses pauses,
        EndOfFault endOfFault,
        Optional<Recovery> recovery,
        List<String> safetyViolations,
        int serviceRestarts,
        List<Measurement> measurements) {

    enum Primary {
        /** Another member can connect to it, which makes a majority. */
        REACHABLE,
        /** Only its own host can connect to it. */
        UNREACHABLE,
        NONE
    }

    /**
     * The state just before the fault was healed.
     *
     * @param writing whether the clients' commits succeeded steadily
     * @param sync the synchronous standby of the primary
     */
    record EndOfFault(
            Duration faultDuration,
            boolean writing,
            Primary primary,
            Optional<Role> sync,
            List<String> criticalProblems) {}

    /**
     * @param time from the end of the fault until the cluster was healthy
     * @param samePostmaster whether the original primary has run throughout
     */
    record Recovery(Duration time, boolean samePostmaster) {}

    List<String> violations() {
        List<String> violations = new ArrayList<>(safetyViolations);
        if (recovery.isEmpty()) {
            violations.add("the cluster did not recover");
        }
        measurements.forEach(it -> it.violation().ifPresent(violations::add));
        if (cell.limits().isPresent()) {
            if (!endOfFault.writing()) {
                violations.add("writes did not resume");
            }
            if (cell.limits().get().keepsPrimary()) {
                lossOfPrimary().ifPresent(violations::add);
            }
            return violations;
        }
        if (cell.target() == Role.PRIMARY) {
            boolean reported =
                    endOfFault.primary() == Primary.UNREACHABLE
                            && !failedOver()
                            && !endOfFault.criticalProblems().isEmpty();
            if (endOfFault.primary() != Primary.REACHABLE && !reported) {
                violations.add("no primary that a majority can reach");
            }
            return violations;
        }
        lossOfPrimary().ifPresent(violations::add);
        if (cell.target() == Role.REPLICA && !stops().isEmpty()) {
            violations.add("writes stopped for more than " + seconds(cell.longestPause()) + " s");
        }
        if (cell.target() == Role.SYNC && (!endOfFault.writing() || stops().size() > 1)) {
            violations.add("writes stopped for more than one replacement of the standby");
        }
        return violations;
    }

    /** Whether another cell can use the cluster. */
    boolean leavesClusterUsable() {
        return recovery.isPresent() && safetyViolations.isEmpty();
    }

    /** What happened, with each member named by its role before the fault. */
    String summary() {
        List<String> events = new ArrayList<>();
        if (primaries.size() > 1) {
            events.add(
                    primaries.stream()
                            .skip(1)
                            .map(Role::toString)
                            .collect(Collectors.joining(", then ", "promoted: ", "")));
        } else {
            events.add(primaryRestarted() ? "primary restarted" : "same primary");
            if (endOfFault.sync().equals(Optional.of(Role.REPLICA))) {
                events.add("standby replaced");
            }
        }
        if (endOfFault.primary() != Primary.REACHABLE) {
            events.add(endOfFault.primary() == Primary.NONE ? "no primary" : "primary unreachable");
        }
        if (!endOfFault.writing()) {
            events.add("no steady writes until the fault ended");
        }
        if (stops().size() > 1) {
            events.add("writes stopped " + stops().size() + " times");
        }
        if (!endOfFault.criticalProblems().isEmpty()) {
            events.add("critical: " + String.join(", ", endOfFault.criticalProblems()));
        }
        if (serviceRestarts > 0) {
            events.add("service restarts: " + serviceRestarts);
        }
        measurements.forEach(it -> events.add(it.text()));
        return String.join("; ", events);
    }

    static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f", time.toMillis() / 1000.0);
    }

    private Optional<String> lossOfPrimary() {
        if (failedOver()) {
            return Optional.of("the leader changed");
        }
        return primaryRestarted() ? Optional.of("the primary was stopped") : Optional.empty();
    }

    private boolean failedOver() {
        return primaries.stream().anyMatch(role -> role != Role.PRIMARY);
    }

    private boolean primaryRestarted() {
        return recovery.filter(it -> !it.samePostmaster()).isPresent();
    }

    private List<Duration> stops() {
        return pauses.longerThan(cell.longestPause());
    }
}
