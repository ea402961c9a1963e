package io.matriarch.conformance.report;

import io.matriarch.spi.DcsTraits;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one run of the kit found.
 *
 * @param name of the report, and of its files
 * @param plugin the section name and class of the plug-in
 * @param versions what each part says of its version, in order
 * @param run when it began, in UTC, and on which commit of the sources if that was told
 * @param abilities what could be done to the store
 * @param traits what the plug-in declared, if a client was opened
 * @param seed of the first history
 * @param histories how many were played, and what they were
 * @param tests how each test ended
 */
public record RunReport(
        String name,
        String plugin,
        Map<String, String> versions,
        Map<String, String> run,
        List<String> abilities,
        Optional<DcsTraits> traits,
        Optional<Long> seed,
        String histories,
        List<TestVerdict> tests) {

    List<RuleVerdict> rules() {
        return RuleCount.byRule(tests);
    }

    RuleCount count() {
        return RuleCount.of(tests);
    }

    /** What the plug-in declares of itself, each with how the kit holds it to that. */
    Map<String, String> declarations() {
        Map<String, String> said = new java.util.LinkedHashMap<>();
        traits.ifPresent(
                declared -> {
                    said.put(
                            "effective ttl",
                            declared.effectiveTtl() + ", " + besideTheConfiguredTtl() + " (S2)");
                    said.put("smallest ttl", declared.smallestTtl() + " (S2)");
                    said.put(
                            "leases may end early",
                            declared.mayEndEarly()
                                    ? "YES, a weakness: L4, L8 and L13 are tested on an undisturbed"
                                            + " lease, but not in histories; L2 is tested in both"
                                            + " (S6)"
                                    : "no: tested by L13");
                    said.put(
                            "reads are linearizable",
                            declared.linearizableReads()
                                    ? "yes: tested by W1, R2 and S6"
                                    : "NO, a weakness: reads may miss recent writes of other"
                                            + " clients, but must never go back or miss the reader's"
                                            + " own writes (R2, R3, S6)");
                    said.put("note", declared.note().isEmpty() ? "none" : declared.note());
                });
        return said;
    }

    /** As the test of S2 found it; nothing else in a run compares the two. */
    private String besideTheConfiguredTtl() {
        Verdict verdict =
                rules().stream()
                        .filter(rule -> rule.rule().equals("S2"))
                        .map(RuleVerdict::verdict)
                        .findFirst()
                        .orElse(Verdict.NOT_RUN);
        return switch (verdict) {
            case PASSED, PASSED_IN_PART -> "at least the configured one";
            case NOT_KEPT -> "smaller than the configured one, as the note explains";
            case FAILED -> "NOT seen to be at least the configured one";
            case NOT_RUN -> "not compared with the configured one";
        };
    }
}
