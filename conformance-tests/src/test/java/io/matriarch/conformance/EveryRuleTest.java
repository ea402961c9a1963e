package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.report.TestVerdict;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The contract, the kit and the faults that are planted under it name the same rules. */
class EveryRuleTest {
    private static final Pattern RULE = Pattern.compile("(?m)^- \\*\\*([A-Z]\\d+)\\*\\*");

    @Test
    void eachRuleOfTheContractHasATestAndEachTestARule() throws IOException {
        Set<String> tested =
                Arrays.stream(DcsConformance.class.getMethods())
                        .filter(method -> method.isAnnotationPresent(Test.class))
                        .map(method -> method.getName().replaceFirst("_.*", ""))
                        .collect(Collectors.toCollection(TreeSet::new));
        assertThat(tested).isEqualTo(rulesOfTheContract());
    }

    /** Nothing else shows that the kit can tell the rule from all others. */
    @Test
    void forEachRuleOfTheContractAFaultIsPlantedThatBreaksNoOther() throws IOException {
        Set<String> planted =
                Plants.all()
                        .filter(fault -> Entailed.with(fault).size() == 1)
                        .map(fault -> fault.fault().rule())
                        .collect(Collectors.toCollection(TreeSet::new));
        // L14 loads the plug-in again, and that copy could not reach a DCS in memory.
        assertThat(planted)
                .containsExactlyElementsOf(
                        rulesForOneServer().stream().filter(rule -> !rule.equals("L14")).toList());
    }

    @Test
    void eachRuleHasADefectInTheSqlSample() throws IOException {
        Set<String> tests = new TreeSet<>();
        for (SqlDefect defect : SqlDefect.all()) {
            assertThat(defect.patches()).as(defect.name()).isNotEmpty();
            tests.addAll(defect.failures().keySet());
        }
        assertThat(RuleTests.all()).extracting(Method::getName).containsAll(tests);
        assertThat(tests)
                .filteredOn(test -> !test.contains("_histories_"))
                .map(TestVerdict::ruleOf)
                .containsAll(rulesForOneServer());
    }

    /** The A rules need three servers. ReleasedRaftTest shows that they find real defects. */
    private static List<String> rulesForOneServer() throws IOException {
        return rulesOfTheContract().stream().filter(rule -> !rule.startsWith("A")).toList();
    }

    private static Set<String> rulesOfTheContract() throws IOException {
        // Surefire runs in the folder of the module, beside which the contract's lies.
        String contract = Files.readString(Path.of("..", "spi", "CONTRACT.md"));
        Set<String> rules =
                RULE.matcher(contract)
                        .results()
                        .map(match -> match.group(1))
                        .collect(Collectors.toCollection(TreeSet::new));
        assertThat(rules).hasSizeGreaterThan(40);
        return rules;
    }
}
