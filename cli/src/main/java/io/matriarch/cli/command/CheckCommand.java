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
            "Check the DCS: its servers, lease duration, write latency and permissions.",
            "Writes temporary keys and removes them. Exits with 1 if it finds a problem."
        })
final class CheckCommand extends CtlCommand {
    /** What there is to check; a word of its own, so that there may be more. */
    private enum Subject {
        store
    }

    @Parameters(
            index = "0",
            paramLabel = "store",
            description = "What to check. The only choice is store, which means the DCS.")
    private Subject subject;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "Name of the cluster (default: the configured scope).")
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
