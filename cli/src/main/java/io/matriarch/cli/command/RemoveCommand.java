package io.matriarch.cli.command;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.option.OutputFormat;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.cli.view.MemberListing;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.spi.Outcome;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** There is no option that answers its questions: nobody should remove a cluster in passing. */
@Command(name = "remove", description = "Delete all keys of a cluster from the DCS.")
final class RemoveCommand extends CtlCommand {
    private static final String AWARE = "Yes I am aware";
    private static final String STOPPED = MemberState.STOPPED.text();

    @Parameters(paramLabel = "CLUSTER", description = "Name of the cluster.")
    private String cluster;

    @Mixin private OutputFormat format;

    @Override
    Verdict act() {
        try (CtlSession session = open(Optional.of(cluster))) {
            ClusterPicture picture = session.picture();
            new MemberListing(picture).print(console(), format.format(), false);
            confirm(picture.view());
            if (session.store().purge() instanceof Outcome.Refused<?> refused) {
                throw new CtlError(
                        "Could not remove the cluster from the DCS: " + refused.detail());
            }
            tellOfMembers(picture.view());
            return Verdict.DONE;
        }
    }

    private void confirm(ClusterView view) {
        require(
                "Please confirm the cluster name to remove",
                cluster,
                "Cluster names specified do not match");
        require(
                "You are about to remove all information in DCS for "
                        + cluster
                        + ", please type: \""
                        + AWARE
                        + "\"",
                AWARE,
                "You did not exactly type \"" + AWARE + "\"");
        // The key of a leader that was stopped last stays until it expires. Patroni deletes it.
        view.leaderMember()
                .filter(member -> !member.isBlank() && !member.state().equals(STOPPED))
                .map(Member::name)
                .ifPresent(
                        leader ->
                                require(
                                        "This cluster currently is healthy. Please specify the"
                                                + " leader name to continue",
                                        leader,
                                        "You did not specify the current leader of the cluster"));
    }

    private void require(String question, String answer, String otherwise) {
        if (!console().prompt(question).equals(answer)) {
            throw new CtlError(otherwise);
        }
    }

    /** A daemon that runs registers again, so the cluster would be back within seconds. */
    private void tellOfMembers(ClusterView view) {
        if (!view.members().isEmpty()) {
            console()
                    .errorLine(
                            "Removed. Running members will register again. To prevent"
                                    + " that, stop the daemons of "
                                    + String.join(", ", view.members().keySet())
                                    + ".");
        }
    }
}
