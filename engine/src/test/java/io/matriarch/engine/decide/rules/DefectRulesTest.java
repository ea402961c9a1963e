package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Situations.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.election.Election;
import io.matriarch.engine.decide.election.Verdict;
import io.matriarch.engine.decide.explain.Rehearsals;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.Rehearsal;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.rest.SwitchoverChecks;
import io.matriarch.engine.rest.SwitchoverRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the defects of hosts change in the decisions of member {@code a}. */
class DefectRulesTest {
    private static final HostDefect LOCALE =
            new HostDefect("locale_missing", true, "app needs de_DE", "invalid value");
    private static final HostDefect VERSION =
            new HostDefect("collation_version_differs", false, "app needs 2.28", "it has 2.36");

    private static Situations with(Situations s, String name, String defect) {
        return switch (defect) {
            case "locale" -> s.defects(name, VERSION, LOCALE);
            case "version" -> s.defects(name, VERSION);
            case "address" -> s.defects(name, HostDefect.ofVirtualIp("it hangs"));
            case "none" -> s.defects(name);
            default -> s;
        };
    }

    private static Situations leader() {
        return member().primary().ledBy("a").leaseProvenBefore(Duration.ofSeconds(1));
    }

    /** Member a has the WAL position 1000 and priority 2. */
    @ParameterizedTest
    @CsvSource({
        "locale, none, 1000, 1, false",
        "locale, version, 1000, 1, false",
        "version, none, 1000, 1, false",
        "address, none, 1000, 1, false",
        "address, none, 900, 9, true",
        "address, address, 1000, 1, true",
        "none, locale, 1000, 9, true",
        "locale, locale, 1000, 1, true",
        "locale, none, 900, 9, true",
        "none, locale, 1100, 1, false",
        "locale, none, 1000, 0, true",
        "locale, patroni, 1000, 1, true"
    })
    void aDefectCountsOnlyWithEqualWal(
            String own, String other, long position, int priority, boolean wins) {
        Situations s =
                member().standby(1000)
                        .tagged("failover_priority", 2)
                        .formerlyLedBy("c")
                        .silentPeer("c")
                        .peer("b", false, position, Map.of("failover_priority", priority));

        assertThat(with(with(s, "a", own), "b", other).decide().takesOver()).isEqualTo(wins);
    }

    @Test
    void theHolderOfTheLeaseDoesNotYield() {
        Situations s =
                member().standby(1000)
                        .formerlyLedBy("c")
                        .leaseFound()
                        .silentPeer("c")
                        .peer("b", false, 1000, Map.of())
                        .defects("a", LOCALE)
                        .defects("b");

        assertThat(Election.decide(Ballots.of(s.now(), Optional.empty())))
                .isInstanceOf(Verdict.Lead.class);
    }

    @ParameterizedTest
    @CsvSource({"none, 1, b", "version, 1, c", "version, 5, b", "locale, 5, c", "address, 5, c"})
    void aStandbyWithoutDefectsBecomesSynchronous(String defect, int priority, String first) {
        Situations s =
                leader().publishing("b", Map.of("sync_priority", priority))
                        .awaiting(StandbyNames.OFF, "b", 9, "c", 9);

        assertThat(new SyncCandidates(with(s, "b", defect).now()).fit())
                .hasSize(2)
                .startsWith(first);
    }

    @ParameterizedTest
    @CsvSource({
        "none, locale, a, false, logins would fail on b: app needs de_DE (invalid value)",
        "none, locale, , true, app needs de_DE",
        "locale, locale, a, true, app needs de_DE",
        "none, address, a, true, 'Warning: on b, clients would not reach the primary'",
        "none, version, a, true, 'Warning: on b, app needs 2.28 (it has 2.36)'"
    })
    void theDryRunAndTheRequestAgree(
            String own, String other, String from, boolean possible, String text) {
        Situations cluster = leader().peer("b", false, 1000, Map.of()).silentPeer("c");
        Situation s = with(with(cluster, "a", own), "b", other).now();
        SwitchoverRequest request =
                new SwitchoverRequest(
                        from == null,
                        Optional.ofNullable(from),
                        Optional.of("b"),
                        Optional.empty(),
                        Optional.empty());

        Rehearsal dryRun = Rehearsals.of(s, request.toStore(Optional.empty()), List.of());

        assertThat(dryRun.sentence()).contains(text);
        assertThat(dryRun.possible()).isEqualTo(possible);
        assertThat(
                        new SwitchoverChecks(request, s.cluster(), s.settings())
                                .refusal(Map.of("b", s.peers().get("b").status()))
                                .isEmpty())
                .isEqualTo(possible);
    }

    @Test
    void theDryRunNamesWhatWouldStopARewind() {
        Situation s = leader().peer("b", false, 1000, Map.of()).silentPeer("c").now();
        Problem problem =
                new Problem(
                        "rewind_would_fail",
                        Problem.Severity.WARNING,
                        Optional.of("a"),
                        s.wall(),
                        "pg_rewind would fail",
                        "permission denied",
                        "",
                        Optional.empty());

        Rehearsal dryRun =
                Rehearsals.of(
                        s,
                        FailoverRequest.of(Optional.of("a"), Optional.of("b")),
                        List.of(problem));

        assertThat(dryRun.possible()).isTrue();
        assertThat(dryRun.sentence()).endsWith("Warning: pg_rewind would fail: permission denied");
    }
}
