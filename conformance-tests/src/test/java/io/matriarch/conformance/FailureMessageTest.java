package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherFactory;

/** What an author of a plug-in is told when a history in real time breaks a rule. */
class FailureMessageTest {
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "conformance.seed", "1",
                    "conformance.histories", "12",
                    "conformance.shrinking", "5");

    @TempDir private Path reports;

    @BeforeEach
    void set() {
        SETTINGS.forEach(System::setProperty);
        System.setProperty("conformance.reports", reports.toString());
    }

    @AfterEach
    void reset() {
        SETTINGS.keySet().forEach(System::clearProperty);
        System.clearProperty("conformance.reports");
    }

    @Test
    @Tag("long")
    void aBrokenRuleIsToldWithSeedStepsCallsAndCommand() throws IOException {
        Map<String, String> failed = SuiteRun.failures(histories());
        assertThat(failed).containsOnlyKeys("W1_histories_guardedWritesAreLinearizable");
        assertThat(failed.values().iterator().next())
                .startsWith("W1 is violated in the history of seed ")
                .contains(
                        "steps, ",
                        " shrinking attempts",
                        "WRITE",
                        "calls around the violation",
                        "> ")
                .contains("replay: mvn test ", "BrokenStoreKit#*_histories*")
                .contains("-Dconformance.seed=", "-Dconformance.histories=1");
        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains(
                        "0 rules passed, 12 passed in part, 1 failed",
                        "| W1 | failed |",
                        "| seed | 1 |")
                .contains("replay: mvn test ", "BrokenStoreKit-W1-history.txt");
        assertThat(Files.readString(reports.resolve("BrokenStoreKit-W1-history.txt")))
                .startsWith("W1 is violated in the history of seed ")
                .contains("> ", " is notified", "a/1 is open");
        assertThat(Files.readString(reports.resolve("broken.json")))
                .contains("{\"rule\": \"W1\", \"verdict\": \"failed\"")
                .contains("{\"rule\": \"W2\", \"verdict\": \"not run\"");
    }

    /** Not only that one value is another than expected. */
    @Test
    void aFailureBeginsWithTheRuleAndItsMeaning() {
        Map<String, String> failed =
                SuiteRun.failures(
                        BrokenStoreKit.with(EntryFault.WRITE_IGNORES_THE_VERSION)
                                .selectors(
                                        selectMethod(
                                                BrokenStoreKit.class,
                                                "W2_anOutdatedWriteIsRefusedAndChangesNothing"))
                                .build());
        assertThat(failed.values())
                .singleElement()
                .asString()
                .startsWith(
                        "W2 fails: expected that an outdated write is refused and changes nothing\n"
                                + "The contract: A write guarded by an outdated version MUST be"
                                + " refused and leave the entry as it was.\n")
                .contains(
                        "Refused",
                        CallLog.HEADING,
                        "reader: write(SYNC, '2', if version 1) -> applied, version 3");
    }

    private static LauncherDiscoveryRequest histories() {
        PostDiscoveryFilter wanted =
                test -> FilterResult.includedIf(!test.isTest() || isOfHistories(test));
        return BrokenStoreKit.with(EntryFault.WRITE_IGNORES_THE_VERSION)
                .selectors(selectClass(BrokenStoreKit.class))
                .filters(wanted)
                .build();
    }

    private static boolean isOfHistories(TestDescriptor test) {
        return test.getDisplayName().contains("_histories_");
    }

    @Test
    void theReportGrowsWithEachTest() throws IOException {
        List<String> drafts = new ArrayList<>();
        Path report = reports.resolve("broken.md");
        LauncherFactory.create()
                .execute(
                        BrokenStoreKit.with(EntryFault.WRITE_IGNORES_THE_VERSION)
                                .selectors(
                                        selectMethod(
                                                BrokenStoreKit.class,
                                                "W2_anOutdatedWriteIsRefusedAndChangesNothing"))
                                .build(),
                        new TestExecutionListener() {
                            @Override
                            public void executionFinished(
                                    TestIdentifier test, TestExecutionResult result) {
                                drafts.add(Assertions.contentOf(report.toFile()));
                            }
                        });

        assertThat(drafts.get(0))
                .contains(
                        "| state | incomplete",
                        "| W2 | failed |",
                        "| W3 | not run | 0 of 2 | not reached");
        assertThat(Files.readString(report))
                .contains("| W2 | failed |")
                .doesNotContain("incomplete", "not reached");
    }

    @Test
    void noTestStartsAfterTheTimeIsUsedUp() throws IOException {
        System.setProperty("conformance.minutes", "0");
        try {
            assertThat(SuiteRun.failures(histories())).isEmpty();
        } finally {
            System.clearProperty("conformance.minutes");
        }

        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains("**0 rules passed, 0 failed,", "the run has used up its 0 minutes");
    }
}
