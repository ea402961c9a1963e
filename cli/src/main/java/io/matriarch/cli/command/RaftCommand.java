package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.flow.RaftFlow;
import io.matriarch.cli.maintenance.ElectionOutcome;
import io.matriarch.cli.option.Force;
import io.matriarch.cli.option.OutputFormat;
import io.matriarch.cli.terminal.Verdict;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "raft",
        description = {
            "Show or change the voters of embedded Raft, or recover from a lost majority.",
            "status shows the voters, the Raft leader and the quorum, and exits with 1 if there is"
                    + " no quorum. add makes a running member a voter. remove takes a member's"
                    + " vote away. recover replaces a Raft group that has lost its majority for"
                    + " good, and keeps the dynamic configuration."
        })
final class RaftCommand extends CtlCommand {
    private enum Action {
        status,
        add,
        remove,
        recover
    }

    @Parameters(index = "0", paramLabel = "status|add|remove|recover", description = "What to do.")
    private Action action;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "CLUSTER",
            description =
                    "Name of the cluster. Required for add and remove (default: the configured"
                            + " scope).")
    private String cluster;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "ADDRESS:PORT",
            description = "For add and remove: the member's raft.self_addr.")
    private String address;

    @Mixin private OutputFormat format;
    @Mixin private Force force;
    @Spec private CommandSpec spec;

    @Override
    Verdict act() throws InterruptedException {
        checkArguments();
        RaftFlow flow =
                new RaftFlow(
                        surroundings().sessions().raft(options(), Optional.ofNullable(cluster)),
                        console(),
                        format.format(),
                        force.given());
        return switch (action) {
            case status -> flow.status();
            case add -> flow.add(address);
            case remove -> flow.remove(address);
            case recover -> recover(flow);
        };
    }

    private Verdict recover(RaftFlow flow) throws InterruptedException {
        Verdict verdict = flow.recover(surroundings().clock());
        if (verdict == Verdict.DONE) {
            try (CtlSession session = open(Optional.ofNullable(cluster))) {
                new ElectionOutcome(session, console(), surroundings().nap()).print();
            }
        }
        return verdict;
    }

    private void checkArguments() {
        boolean needsAddress = action == Action.add || action == Action.remove;
        if (needsAddress && address == null) {
            throw new ParameterException(
                    spec.commandLine(), "raft " + action + " needs CLUSTER and ADDRESS:PORT.");
        }
        if (!needsAddress && address != null) {
            throw new ParameterException(
                    spec.commandLine(), "Got unexpected extra argument (" + address + ")");
        }
    }
}
