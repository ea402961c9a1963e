package io.matriarch.cli.command;

import io.matriarch.cli.client.StoreAccess;
import io.matriarch.cli.flow.StoreCheck;
import io.matriarch.cli.flow.StoreFindings;
import io.matriarch.cli.terminal.Verdict;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "check",
        description = {
            "Check the store: its servers, the lease it grants, how fast it writes, this user's rights.",
            "Writes below a key of its own, which it removes. Exit code 1 if there is a problem."
        })
final class CheckCommand extends CtlCommand {
    /** What there is to check; a word of its own, so that there may be more. */
    private enum Subject {
        store
    }

    @Parameters(index = "0", paramLabel = "store", description = "What to check: the store.")
    private Subject subject;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "Name of the cluster.")
    private String cluster;

    @Override
    Verdict act() throws InterruptedException {
        StoreAccess store =
                surroundings().sessions().store(options(), Optional.ofNullable(cluster));
        StoreFindings findings = new StoreCheck(store).findings();
        findings.lines().forEach(console()::line);
        findings.problems().forEach(problem -> console().line("Problem: " + problem));
        if (findings.problems().isEmpty()) {
            console().line("No problem was found.");
        }
        return findings.problems().isEmpty() ? Verdict.DONE : Verdict.FAULTY;
    }
}
