package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Reason;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Which logical slots the next leader needs, and which members lack them. */
public final class SlotRules {
    private SlotRules() {}

    /** What a primary observes itself, or else what the leader last published. */
    public static LogicalSlots current(Situation s) {
        LogicalSlots published =
                s.view()
                        .or(s::lastView)
                        .map(view -> view.status().logicalSlots())
                        .orElse(LogicalSlots.NONE);
        if (!StandbyCluster.allowsWrites(s)) {
            return LogicalSlots.NONE;
        }
        return s.local()
                .status()
                .filter(status -> !status.inRecovery())
                .map(status -> published.next(status.timeline(), status.logical(), s.settings()))
                .orElse(published);
    }

    static Optional<Set<String>> usable(Situation s) {
        return s.local().status().map(status -> status.logical().usable());
    }

    /** A manual failover accepts the loss of a slot. */
    static Optional<Reason> refusal(Situation s, String candidate) {
        return Ballots.response(s, candidate)
                .filter(any -> !Handovers.acceptsLoss(s))
                .flatMap(status -> current(s).switchoverRefusal(candidate, status));
    }

    /**
     * How many slots this member and each responding rival lack. Empty if a rival does not report
     * its slots: it ranks without them, so two members could wait for each other.
     */
    static Map<String, Integer> missingCounts(Situation s) {
        LogicalSlots slots = current(s);
        if (slots.required().isEmpty()) {
            return Map.of();
        }
        Map<String, Optional<Set<String>>> usable = new HashMap<>();
        usable.put(s.me().name(), usable(s));
        for (Member member : Ballots.electorate(s)) {
            Ballots.response(s, member.name())
                    .filter(status -> status.impediment().isEmpty())
                    .ifPresent(
                            status ->
                                    usable.put(
                                            member.name(),
                                            status.election()
                                                    .flatMap(ElectionReport::logicalSlots)));
        }
        Map<String, Integer> counts = new HashMap<>();
        if (!usable.containsValue(Optional.empty())) {
            usable.forEach(
                    (name, names) -> counts.put(name, slots.missingIn(names.orElseThrow()).size()));
        }
        return counts;
    }

    static Reason deferral(Situation s, String other) {
        String text =
                LogicalSlots.lacking(
                                s.me().name(), current(s).missingIn(usable(s).orElse(Set.of())))
                        + ", so "
                        + other
                        + " is preferred";
        return new Reason(Reason.Kind.SECOND, text, text, "");
    }
}
