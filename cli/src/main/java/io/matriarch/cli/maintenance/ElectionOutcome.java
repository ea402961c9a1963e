package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.MemberInsight;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.view.ExplanationText;
import io.matriarch.engine.api.CandidateStatus;
import io.matriarch.engine.api.ExplanationDocument;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Settings;
import io.matriarch.spi.DcsException;
import java.time.Duration;
import java.util.Optional;

/** Waits for a leader election, and prints the leader or the members' reasons why there is none. */
public record ElectionOutcome(CtlSession session, Console console, Surroundings.Nap nap) {
    private static final Duration MAX_WAIT = Duration.ofSeconds(90);

    private static final String DATA_LOSS =
            """
            A manual failover loses the commits that the new primary has not received, which can include acknowledged commits.
            To see what it would lose, run matriarchctl failover with --dry-run first.""";

    /** A failure is printed and not thrown, because the change before the election is complete. */
    public void print() throws InterruptedException {
        console.line("Waiting up to " + MAX_WAIT.toSeconds() + " s for the leader election.");
        try {
            ClusterView view = awaitLeader();
            view.leader().ifPresentOrElse(this::printLeader, () -> printReasons(view));
        } catch (CtlError | DcsException e) {
            console.errorLine("Could not get the result of the election: " + CtlError.sentence(e));
            console.errorLine("The cluster may have no primary; check with matriarchctl explain.");
        }
    }

    private ClusterView awaitLeader() throws InterruptedException {
        Poller poller = new Poller(nap, MAX_WAIT);
        while (true) {
            try {
                ClusterPicture picture = session.current();
                if (picture.view().leader().isPresent()
                        || poller.elapsed().compareTo(electionTime(picture.settings())) >= 0
                        || !poller.next()) {
                    return picture.view();
                }
            } catch (DcsException e) {
                if (!poller.next()) {
                    throw e;
                }
            }
        }
    }

    /** An election waits for the members to register, and for the former leader's lease. */
    private static Duration electionTime(Settings settings) {
        return settings.loopWait().plus(settings.retryTimeout()).plus(settings.ttl());
    }

    private void printLeader(String name) {
        console.line(name + " is the leader.");
    }

    private void printReasons(ClusterView view) {
        ExplanationDocument explanation =
                new MemberInsight(session, console)
                        .first(
                                view.leaderFirst(),
                                "/explain",
                                Optional.empty(),
                                ExplanationDocument.class)
                        .require(ExplanationDocument.class);
        // The election may have ended since the last poll.
        if (explanation.leader().isPresent()) {
            printLeader(explanation.leader().get().name());
            return;
        }
        console.line("The cluster has no leader.");
        ExplanationText.members(explanation.members(), Optional.empty()).forEach(console::line);
        boolean hasCandidate = explanation.members().stream().anyMatch(CandidateStatus::eligible);
        console.line(hasCandidate ? "Follow the election with matriarchctl explain." : DATA_LOSS);
    }
}
