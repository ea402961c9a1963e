package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.matriarch.spi.Deadline;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.DiscoverySelector;

/** What a store does not keep is never a pass, also where it need not keep it. */
@Tag("long")
class NotKeptTest {
    @TempDir private Path reports;

    @BeforeEach
    void reportElsewhere() {
        System.setProperty("conformance.reports", reports.toString());
    }

    @AfterEach
    void reset() {
        System.clearProperty("conformance.reports");
    }

    @Test
    void aDeclaredWeaknessIsReportedAsNotKept() throws IOException {
        Map<String, String> failed =
                run(
                        SessionFault.CLOSE_WRITES_A_MEMBER_RECORD_THAT_STAYS,
                        selectMethod(
                                StayingRecordsKit.class,
                                "M2_bothRecordsVanishAfterTheProcessEnded"),
                        selectMethod(StayingRecordsKit.class, "M2_aTouchedRecordOutlivesItsTtl"));
        assertThat(failed).isEmpty();
        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains("**0 rules passed, 0 failed, 1 not kept, as declared, 67 not run.**")
                .contains("| M2 | not kept | 1 of 3 | declared: a member key may outlive");
        assertThat(Files.readString(reports.resolve("broken.json")))
                .contains("\"notKept\": 1,", "{\"rule\": \"M2\", \"verdict\": \"not kept\"");
    }

    @Test
    void memberRecordsOfADeclaredEarlierMomentAreReportedAsNotKept() throws IOException {
        Planted fault = EntryFault.MEMBER_RECORDS_ARE_LISTED_BEFORE_THE_ENTRIES;
        String members = "R1_memberRecordsAreOfTheSameMoment";
        assertThat(
                        run(
                                fault,
                                selectMethod(EarlierRecordsKit.class, "R1_aSnapshotShowsOneMoment"),
                                selectMethod(EarlierRecordsKit.class, members)))
                .isEmpty();
        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains("| R1 | not kept | 1 of 3 | declared: member keys may be older");
        assertThat(run(fault, selectMethod(BrokenStoreKit.class, members)))
                .containsOnlyKeys(members);
    }

    @Test
    void aRuleOfWhichSomeTestsWereNotRunPassedInPart() throws IOException {
        assertThat(
                        run(
                                EntryFault.A_TEXT_IS_TRIMMED,
                                selectMethod(
                                        BrokenStoreKit.class, "N4_aRestartOfTheStoreIsMadeGood"),
                                selectMethod(
                                        BrokenStoreKit.class,
                                        "N4_aWatchWhoseHistoryIsGoneIsMadeGood"),
                                selectMethod(BrokenStoreKit.class, "R4_aMissingScopeIsEmpty"),
                                selectMethod(
                                        BrokenStoreKit.class,
                                        "R4_scopesWithACommonPrefixAreApart")))
                .isEmpty();
        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains("**1 rules passed, 1 passed in part, 0 failed, 66 not run.**")
                .containsPattern("\\| N4 \\| passed in part \\| 1 of \\d \\| .*FORGET_HISTORY")
                .contains("| R4 | passed | 2 of 2 |  |");
        assertThat(Files.readString(reports.resolve("broken.json")))
                .contains(
                        "\"passedInPart\": 1,",
                        "{\"rule\": \"N4\", \"verdict\": \"passed in part\"");
    }

    /** Undisturbed, a store shows nothing of how it ends calls and mends watches. */
    @Test
    void historiesWithoutFaultsAreNoVerdictOnWhatFaultsShow() throws IOException {
        List<String> tests =
                List.of(
                        "N4_histories_noWakeUpIsLost",
                        "O1_histories_everyCallEndsAsTheContractKnows",
                        "O2_histories_noAnswerComesFromNowhere",
                        "D1_histories_deadlinesAreKept",
                        "D4_histories_callsSucceedAgainWhenFaultsAreOver");
        DiscoverySelector[] selected =
                tests.stream()
                        .map(test -> selectMethod(FaultlessKit.class, test))
                        .toArray(DiscoverySelector[]::new);
        assertThat(run(EntryFault.A_TEXT_IS_TRIMMED, selected)).isEmpty();
        assertThat(Files.readString(reports.resolve("faultless.md")))
                .contains("**0 rules passed, 0 failed, 68 not run.**")
                .contains("does not offer LINK");
    }

    @Test
    void whatHistoriesShowWithoutFaultsIsAFailure() {
        String broken = "O1_histories_everyCallEndsAsTheContractKnows";
        System.setProperty("conformance.shrinking", "0");
        try {
            assertThat(
                            run(
                                    Peculiarity.CLOSING_A_MEMBER_THROWS,
                                    selectMethod(FaultlessKit.class, broken)))
                    .containsOnlyKeys(broken);
        } finally {
            System.clearProperty("conformance.shrinking");
        }
    }

    @Test
    void historiesInWhichMostCallsFailAreNoPass() throws IOException {
        Map<String, String> settings =
                Map.of(
                        "conformance.seed",
                        "1",
                        "conformance.histories",
                        "8",
                        "conformance.shrinking",
                        "0");
        settings.forEach(System::setProperty);
        try {
            run(
                    Peculiarity.MOST_CALLS_TIME_OUT,
                    selectMethod(FaultlessKit.class, "L2_histories_noTwoMembersCountOnTheLease"),
                    selectMethod(FaultlessKit.class, "L9_histories_epochsRise"),
                    selectMethod(FaultlessKit.class, "W1_histories_guardedWritesAreLinearizable"));
        } finally {
            settings.keySet().forEach(System::clearProperty);
        }
        assertThat(Files.readAllLines(reports.resolve("faultless.md")))
                .filteredOn(line -> line.matches("\\| (L2|L9|W1) .*"))
                .hasSize(3)
                .allMatch(
                        line ->
                                line.matches(
                                        ".*\\| not run \\|.*the DCS answered only \\d+ of \\d+ calls.*"));
    }

    @Test
    void aLeaseThatNoRivalContestsIsNoPass() throws IOException {
        run(
                Peculiarity.A_REFUSAL_TAKES_AS_LONG_AS_A_LEASE,
                selectMethod(BrokenStoreKit.class, "L2_nobodyElseAcquiresBeforeValidUntil"));

        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains(
                        "| L2 | not run |",
                        "too little evidence: 0 acquires refused in the last third of a lease");
    }

    @Test
    void aRecommendationThatIsNotFollowedIsReportedAsNotKept() throws IOException {
        assertThat(
                        run(
                                WatchFault.OWN_RENEWALS_ARE_TOLD,
                                selectMethod(BrokenStoreKit.class, "N5_ownRenewalsAreNotTold")))
                .isEmpty();
        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains("| N5 | not kept | 0 of 1 | the rule is a SHOULD: ");
    }

    /** The reference store has nothing to note. */
    @Test
    void aWeaknessThatOnlyTheKitIsToldOfIsAFailure() {
        String told = "S6_aDeclaredWeaknessIsToldInItsNote";
        assertThat(
                        run(
                                SessionFault.CLOSE_WRITES_A_MEMBER_RECORD_THAT_STAYS,
                                selectMethod(StayingRecordsKit.class, told)))
                .containsOnlyKeys(told);
    }

    /** A new ttl is tried below the limit then. */
    @Test
    void aSmallerTtlThatIsDeclaredIsReportedAsNotKept() throws IOException {
        assertThat(run(Peculiarity.THE_TTL_IS_CAPPED, ttlTests(DeclaredCapKit.class))).isEmpty();
        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains("| S2 | not kept | 0 of 1 | declared: the DCS grants a ttl of PT1.2S ")
                .contains("| S3 | passed | 1 of 1 |")
                .contains("smaller than the configured one");
    }

    /** Some stores always have something to note, which excuses nothing else. */
    @Test
    void aSmallerTtlThatOnlyTheNoteTellsIsAFailure() {
        assertThat(run(Peculiarity.THE_TTL_IS_CAPPED, ttlTests(CappedTtlKit.class)))
                .containsOnlyKeys(
                        "S2_theEffectiveTtlIsAtLeastTheConfiguredOne",
                        "S3_aNewTtlBecomesEffectiveWithoutLosingTheLease");
    }

    @Test
    void aSmallerTtlThatNoNoteTellsIsAFailure() {
        String granted = "S2_theEffectiveTtlIsAtLeastTheConfiguredOne";
        Planted fault = SessionFault.A_SHORTER_TTL_IS_REPORTED;
        assertThat(run(fault, ttlTests(BrokenStoreKit.class)))
                .containsOnlyKeys(granted, "S6_aDeclaredWeaknessIsToldInItsNote");
        assertThat(run(fault, selectMethod(DeclaredCapKit.class, granted)))
                .containsOnlyKeys(granted);
    }

    private static DiscoverySelector[] ttlTests(Class<?> kit) {
        return Stream.of(
                        "S2_theEffectiveTtlIsAtLeastTheConfiguredOne",
                        "S3_aNewTtlBecomesEffectiveWithoutLosingTheLease",
                        "S6_aDeclaredWeaknessIsToldInItsNote")
                .map(test -> selectMethod(kit, test))
                .toArray(DiscoverySelector[]::new);
    }

    @Test
    void aStatusThatTheStoreTakesShowsNothingOfOneThatItRejects() throws IOException {
        String test = "L7_aFailedStatusWriteDoesNotSpoilARenewal";
        assertThat(run(EntryFault.A_TEXT_IS_TRIMMED, selectMethod(WritableStatusKit.class, test)))
                .isEmpty();
        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains("| L7 | not run | 0 of 1 | not tested: the DCS accepted ");
    }

    @Test
    void aLateReleaseWithoutARenewalAfterItShowsNothing() throws IOException {
        String test = "D2_aLateReleaseDoesNotEndALeaseThatWasProvenSince";
        Planted planted = Peculiarity.A_RENEWAL_AFTER_A_RELEASE_IS_NOT_APPLIED;
        assertThat(run(planted, selectMethod(BrokenStoreKit.class, test))).isEmpty();
        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains("| D2 | not run | 0 of 8 | ", "not tested: the renewal after the late");
    }

    /** Which ended before anything could be said of it. */
    @Test
    void aHistoryInWhichAClientBrokeIsAVerdictOnThatAlone() throws IOException {
        String broken = "O1_histories_everyCallEndsAsTheContractKnows";
        System.setProperty("conformance.histories", "1");
        System.setProperty("conformance.shrinking", "0");
        try {
            assertThat(
                            run(
                                    Peculiarity.CLOSING_A_MEMBER_THROWS,
                                    selectMethod(BrokenStoreKit.class, broken),
                                    selectMethod(
                                            BrokenStoreKit.class,
                                            "L2_histories_noTwoMembersCountOnTheLease")))
                    .containsOnlyKeys(broken);
        } finally {
            System.clearProperty("conformance.histories");
            System.clearProperty("conformance.shrinking");
        }
        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains(
                        "| histories | 1, of which 0 could be checked (a client threw on open or"
                                + " close), with no calls, ")
                .contains("| O1 | failed |")
                .doesNotContain("PT0S")
                .containsPattern(
                        "\\| L2 \\| not run \\| 0 of \\d \\| .*in every history a client threw");
    }

    @Test
    void aKitThatReplacesTheTestOfARuleFails() {
        Map<String, String> failed =
                run(
                        EntryFault.A_TEXT_IS_TRIMMED,
                        selectMethod(ReplacedRuleKit.class, "R4_aMissingScopeIsEmpty"));
        assertThat(failed).hasSize(1);
        assertThat(failed.values().iterator().next())
                .contains("overrides M2_bothRecordsVanishAfterTheProcessEnded; ");
    }

    @Test
    void theReportTellsTheVersionsOfTheSpiAndOfThePlugIn() throws IOException {
        run(
                EntryFault.A_TEXT_IS_TRIMMED,
                selectMethod(BrokenStoreKit.class, "R4_aMissingScopeIsEmpty"));
        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains("| SPI version | 1 |")
                .containsPattern("\\| begun \\| 2\\d{3}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ \\|")
                .containsPattern("\\| kit version \\| \\d+\\.\\d+\\.\\d+")
                .containsPattern("\\| plug-in version \\| \\d+\\.\\d+\\.\\d+");
    }

    /** What failed, and why: tests, and classes as a whole. */
    private static Map<String, String> run(Planted planted, DiscoverySelector... selected) {
        return SuiteRun.failures(BrokenStoreKit.with(planted).selectors(selected).build());
    }

    @Test
    void aWatchThatPollsIsNotBlamed() throws IOException {
        assertThat(
                        run(
                                Peculiarity.THE_WATCH_POLLS,
                                selectMethod(
                                        BrokenStoreKit.class,
                                        "N1_aChangeOfAWatchedEntryIsToldAtOnce"),
                                selectMethod(BrokenStoreKit.class, "N5_ownRenewalsAreNotTold"),
                                selectMethod(
                                        BrokenStoreKit.class,
                                        "N7_aHintNamesWhatHasChangedOrIsEmpty")))
                .isEmpty();
        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains("| N5 | passed |", "| N7 | passed |");
    }

    @Test
    void aProviderThatCannotBeLoadedAgainIsNotTestedWithAnotherClock() throws IOException {
        run(
                EntryFault.A_TEXT_IS_TRIMMED,
                selectMethod(
                        BrokenStoreKit.class, "L14_aMemberWhoseClockIsAheadCannotTakeAValidLease"));

        assertThat(Files.readString(reports.resolve("broken.md")))
                .contains("| L14 | not run |", "override providerFrom()");
    }

    @Test
    void aCallThatNeverReturnsIsNoViolationOfO1() {
        Semaphore never = new Semaphore(0);
        Call hanging =
                new Call(
                        "read",
                        deadline -> {
                            never.acquireUninterruptibly();
                            return Outcome.done();
                        });

        Ending ending = hanging.by(Deadline.after(Ticker.system(), Duration.ZERO));
        never.release();

        assertThat(ending.known()).isTrue();
        assertThat(ending.lateNanos()).isGreaterThan(DeadlineRules.GRACE.toNanos());
    }
}
