package io.matriarch.engine.shell;

import static io.matriarch.engine.model.Records.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProblemLogTest {
    private final ProblemLog log = new ProblemLog();
    private final Problem noPrimary = problem("no_primary");
    private final Problem fullDisk = problem("disk_nearly_full");

    private static Problem problem(String code) {
        return new Problem(
                code,
                Problem.Severity.WARNING,
                Optional.empty(),
                Situations.WALL,
                code,
                "",
                "wait",
                Optional.empty());
    }

    private List<Problem> loggedAfter(Duration time) {
        return log.update(
                List.of(noPrimary, fullDisk),
                Situations.NOW + time.toNanos(),
                Situations.WALL.plus(time));
    }

    @Test
    void aFirstStartWarnsOfAMissingPrimaryOnlyIfItLasts() {
        log.observe(Situations.member().local(Situations.empty()).now());
        assertThat(loggedAfter(Duration.ofSeconds(59))).containsExactly(fullDisk);
        assertThat(loggedAfter(Duration.ofSeconds(60))).containsExactly(noPrimary, fullDisk);
    }

    private static Situations replicaOfB() {
        return Situations.member()
                .standby(100)
                .ledBy("b")
                .publishing("b", Role.PRIMARY, 1)
                .streaming("c", 100);
    }

    private static Situations switchover() {
        return replicaOfB().requested(Optional.of("b"), Optional.of("c"));
    }

    private static Problem down(String member) {
        return problem("member_down").with(Optional.of(member), Situations.WALL);
    }

    private List<Problem> warnedAt(int second, Situations cycle, Problem... problems) {
        long now = Situations.NOW + Duration.ofSeconds(second).toNanos();
        log.observe(with(cycle.now(), "now", now));
        return log.update(List.of(problems), now, Situations.WALL.plusSeconds(second));
    }

    @Test
    void aSwitchoverWarnsOfTheMissingPrimaryOnlyIfItTakesTooLong() {
        Situations promoting = replicaOfB().ledBy("c");

        assertThat(warnedAt(0, switchover(), noPrimary, fullDisk)).containsExactly(fullDisk);
        assertThat(warnedAt(29, promoting, noPrimary)).isEmpty();
        assertThat(warnedAt(30, promoting, noPrimary)).containsExactly(noPrimary);
    }

    @Test
    void aRestartWarnsAsSoonAsItFails() {
        assertThat(warnedAt(0, replicaOfB().inState("b", "restarting"), noPrimary)).isEmpty();
        assertThat(warnedAt(1, replicaOfB().inState("b", "starting"), noPrimary)).isEmpty();
        assertThat(warnedAt(2, replicaOfB().inState("b", "restart failed"), noPrimary))
                .containsExactly(noPrimary);
    }

    @Test
    void otherOutagesWarnAtOnce() {
        for (Situations cycle :
                List.of(
                        replicaOfB().inState("b", "starting"),
                        replicaOfB().inState("c", "stopped"),
                        replicaOfB().requested(Optional.empty(), Optional.of("c")),
                        replicaOfB().switchoverIn(Duration.ofHours(1), "b", "c"),
                        Situations.member()
                                .standby(100)
                                .formerlyLedBy("b")
                                .inState("b", "stopped"))) {
            warnedAt(0, cycle);
            assertThat(warnedAt(0, cycle, noPrimary)).containsExactly(noPrimary);
        }
    }

    @Test
    void aStoppedMemberMayStayAwayForFiveMinutes() {
        Problem voters = problem("raft_no_spare_voter");
        Situations gone = replicaOfB().withoutKey("c");
        warnedAt(0, replicaOfB().inState("c", "stopped"));

        assertThat(warnedAt(10, gone, down("c"), down("b"), voters)).containsExactly(down("b"));
        assertThat(warnedAt(299, gone, down("c"), voters)).isEmpty();
        assertThat(warnedAt(301, gone, down("c"), voters)).containsExactly(down("c"), voters);
    }

    @Test
    void aCompletedChangeDoesNotExplainALaterFailure() {
        warnedAt(0, switchover().inState("c", "restarting"));
        warnedAt(1, replicaOfB());

        assertThat(warnedAt(16, replicaOfB(), noPrimary, down("c")))
                .containsExactly(noPrimary, down("c"));
    }

    @Test
    void aMemberWithDataWarnsAtOnce() {
        log.observe(Situations.member().local(Situations.running(true, 1, 100)).now());
        assertThat(loggedAfter(Duration.ZERO)).containsExactly(noPrimary, fullDisk);
    }
}
