package io.matriarch.engine.restore;

import io.matriarch.engine.model.Sizes;
import java.util.stream.Collectors;

/** Says what the current step of a restore does, or what it waits for. */
final class StepDetail {
    private static final long LEAST_BYTES_SHOWN = 256L << 20;

    private StepDetail() {}

    /** Empty if there is nothing to add to the step's title. */
    static String of(RestoreFacts f, RestoreMilestone milestone) {
        if (!milestone.id().equals(RestoreStep.REJOIN.text())) {
            return report(f, f.host());
        }
        return f.order().members().stream()
                .filter(name -> !f.hasRejoined(name))
                .map(name -> name + " " + ofRejoin(f, name))
                .collect(Collectors.joining(", "));
    }

    private static String ofRejoin(RestoreFacts f, String member) {
        String report = report(f, member);
        if (report.isEmpty()) {
            return "is not streaming yet";
        }
        // Each change is a write to the DCS, so the figure is rounded down to four binary digits.
        long bytes = f.raw().members().get(member).activity();
        return bytes < LEAST_BYTES_SHOWN
                ? report
                : report
                        + " ("
                        + Sizes.text(bytes - bytes % (Long.highestOneBit(bytes) >> 3))
                        + " of I/O)";
    }

    /** Only that of a running step. */
    private static String report(RestoreFacts f, String member) {
        return f.state(member)
                .filter(any -> f.raw().members().get(member).running().isPresent())
                .map(RestoreState::report)
                .orElse("");
    }
}
