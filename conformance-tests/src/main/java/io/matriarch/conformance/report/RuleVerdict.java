package io.matriarch.conformance.report;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tests of one rule. */
record RuleVerdict(String rule, List<TestVerdict> tests) {
    /** The worst of its tests. What was not run is no pass, and no verdict on what was. */
    Verdict verdict() {
        return Stream.of(Verdict.FAILED, Verdict.NOT_KEPT)
                .filter(verdict -> count(verdict) > 0)
                .findFirst()
                .orElseGet(this::verdictOnThePassed);
    }

    private Verdict verdictOnThePassed() {
        if (count(Verdict.PASSED) == 0) {
            return Verdict.NOT_RUN;
        }
        return count(Verdict.NOT_RUN) > 0 ? Verdict.PASSED_IN_PART : Verdict.PASSED;
    }

    long count(Verdict wanted) {
        return tests.stream().filter(test -> test.verdict() == wanted).count();
    }

    /** Why tests failed or were not run, each reason once. */
    List<String> reasons() {
        return tests.stream()
                .filter(test -> test.verdict() != Verdict.PASSED)
                .map(test -> firstLine(test.reason()))
                .distinct()
                .toList();
    }

    /** What the passed tests have observed, added up. */
    String evidence() {
        Map<String, Long> sums = new TreeMap<>();
        tests.stream()
                .filter(test -> test.verdict() == Verdict.PASSED)
                .forEach(
                        test ->
                                test.evidence()
                                        .forEach(
                                                (what, count) ->
                                                        sums.merge(what, count, Long::sum)));
        return sums.entrySet().stream()
                .map(sum -> sum.getValue() + " " + sum.getKey())
                .collect(Collectors.joining(", "));
    }

    /** The verdict with its evidence, or with the reasons why it is not a pass. */
    String line() {
        String words = verdict() == Verdict.FAILED ? "FAILED" : verdict().words();
        return "%-3s %s: %s"
                .formatted(
                        rule,
                        words,
                        verdict() == Verdict.PASSED
                                ? evidence()
                                : String.join("; ", reasons())
                                        .replaceAll(rule + " fails: |not tested: ", "")
                                        .replace("not selected", "some tests were not selected"));
    }

    private static String firstLine(String text) {
        return text.strip().lines().findFirst().orElse("");
    }
}
