package io.matriarch.engine.decide.rules;

import io.matriarch.engine.model.Reason;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The result of a check that depends on the responses of other members. */
public sealed interface Check {
    /** The check passed. */
    record Yes() implements Check {}

    /** The check failed, for at least one reason. */
    record No(List<Reason> reasons) implements Check {
        static No because(Reason reason) {
            return new No(List.of(reason));
        }

        public static No because(String words) {
            return because(Reason.of(words));
        }

        /** The reasons for a log line. */
        public String words() {
            return reasons.stream().map(Reason::words).collect(Collectors.joining("; "));
        }
    }

    /** These members must be asked first. An empty set means that responses are pending. */
    record Ask(Set<String> members) implements Check {}
}
