package io.matriarch.engine.decide.problems;

import static io.matriarch.engine.model.ProblemCode.COMMITS_NOT_WAITING;
import static io.matriarch.engine.model.ProblemCode.COMMITS_WAITING;

import io.matriarch.engine.decide.rules.SyncCandidates;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.engine.port.ServerDiagnostics.WaitingCommits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Commits that wait too long for a synchronous standby, or do not wait although they should. */
final class CommitChecks {

    private final Situation s;
    private final ServerDiagnostics server;
    private final String name;

    CommitChecks(ProblemFacts facts) {
        this.s = facts.situation();
        this.server = facts.server();
        this.name = s.me().name();
    }

    List<Finding> check() {
        return Stream.of(commitsWaiting(), commitsNotWaiting())
                .flatMap(Optional::stream)
                .map(finding -> finding.about(name))
                .toList();
    }

    private Optional<Finding> commitsWaiting() {
        if (!s.primary()) {
            return Optional.empty();
        }
        boolean managed = s.settings().synchronousMode() != SynchronousMode.OFF;
        boolean withoutStandby =
                managed
                        && s.settings().synchronous().strict()
                        && s.view().isPresent()
                        && new SyncCandidates(s).fit().isEmpty();
        Optional<WaitingCommits> waiting =
                server.waitingCommits()
                        .filter(wait -> wait.longest().compareTo(COMMITS_WAITING.grace()) >= 0);
        if (waiting.isEmpty() && !withoutStandby) {
            return Optional.empty();
        }
        Finding finding =
                Finding.of(
                                COMMITS_WAITING,
                                "commits on " + name + " wait for a synchronous standby")
                        .critical()
                        .lastedFor(waiting.map(WaitingCommits::longest).orElse(Duration.ZERO))
                        .withEvidence(
                                waiting.map(CommitChecks::describe).orElse("")
                                        + (withoutStandby
                                                ? "synchronous_mode_strict is on, and no standby is streaming"
                                                : "synchronous_standby_names is '%s'"
                                                        .formatted(standbyNames())));
        if (withoutStandby) {
            Finding general =
                    finding.withRemedy(
                            "get a standby streaming, or turn strict mode off, after which new"
                                    + " commits exist only on the primary",
                            Commands.ctl(s, "edit-config", "-s", "synchronous_mode_strict=false"));
            return Optional.of(CrossSiteChecks.blockedByExclusion(s, finding).orElse(general));
        }
        return Optional.of(
                finding.withRemedy(
                        managed
                                ? "get the synchronous standby to receive and replay WAL again"
                                : "connect that standby, or remove synchronous_standby_names and use"
                                        + " synchronous_mode"));
    }

    private Optional<Finding> commitsNotWaiting() {
        if (!s.primary() || s.settings().synchronousMode() == SynchronousMode.OFF) {
            return Optional.empty();
        }
        if (s.local()
                .status()
                .map(PostgresStatus::synchronous)
                .filter(it -> it.hasNamedStandby() && !it.enforced())
                .isEmpty()) {
            return Optional.empty();
        }
        Optional<String> error = server.commitError();
        return Optional.of(
                Finding.of(
                                COMMITS_NOT_WAITING,
                                "commits on "
                                        + name
                                        + " may not be waiting for a synchronous standby")
                        .withEvidence(
                                "synchronous_standby_names is '%s', but %s"
                                        .formatted(
                                                standbyNames(),
                                                error.map("the test commit has failed: "::concat)
                                                        .orElse(
                                                                "no commit was seen waiting; PostgreSQL does not turn the waiting on while its checkpointer is busy")))
                        .withRemedy(
                                error.isPresent()
                                        ? Problems.fixError(name)
                                        : "wait for the checkpoint to end; if none is running, check the checkpointer process, the disk and the log of "
                                                + name));
    }

    private static String describe(WaitingCommits waiting) {
        return "sessions in the wait event SyncRep: %d, for up to %d s; "
                .formatted(waiting.sessions(), waiting.longest().toSeconds());
    }

    private String standbyNames() {
        return s.local().status().orElseThrow().synchronous().names().text();
    }
}
