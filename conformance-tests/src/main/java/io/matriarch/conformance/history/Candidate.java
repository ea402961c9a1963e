package io.matriarch.conformance.history;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** A plan, and its parts. */
public interface Candidate {
    List<Step> plan();

    /** The plan without a half, without a quarter, and so on down to single steps. */
    default Stream<Candidate> smaller() {
        int size = plan().size();
        List<Candidate> smaller = new ArrayList<>();
        for (int length = (size + 1) / 2; length > 0; length /= 2) {
            for (int start = 0; start < size; start += length) {
                int from = start;
                int to = start + length;
                smaller.add(keeping(index -> index < from || index >= to));
            }
        }
        return smaller.stream();
    }

    /**
     * Only the steps at these indexes. The time between them stays, because leases expire in it.
     */
    default Candidate keeping(IntPredicate indexes) {
        List<Step> kept = new ArrayList<>();
        int pause = 0;
        for (int index = 0; index < plan().size(); index++) {
            Step step = plan().get(index);
            pause += step.pause();
            if (indexes.test(index)) {
                kept.add(
                        new Step(
                                kept.isEmpty() ? 0 : pause,
                                step.seat(),
                                step.action(),
                                step.choice()));
                pause = 0;
            }
        }
        return () -> kept;
    }
}
