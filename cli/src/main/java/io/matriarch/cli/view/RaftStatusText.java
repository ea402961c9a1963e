package io.matriarch.cli.view;

import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.Format;
import io.matriarch.cli.terminal.RowPrinter;
import io.matriarch.engine.plugin.RaftAdministration.Member;
import io.matriarch.engine.plugin.RaftAdministration.Status;
import java.util.List;
import java.util.Map;

/** The output of {@code raft status}. */
public record RaftStatusText(Status status) {
    /** A new column goes to the end, because scripts select the fields of TSV by position. */
    private static final List<String> COLUMNS =
            List.of("Address", "Voter", "State", "Commit index", "Error", "Flush ms");

    public void print(Console console, Format format) {
        List<Map<String, Object>> rows = status.members().stream().map(this::row).toList();
        switch (format) {
            case PRETTY, TOPOLOGY -> printBox(console, rows);
            case TSV -> console.line(new RowPrinter(COLUMNS, rows).tsv());
            case JSON -> console.line(new RowPrinter(COLUMNS, rows).json(false));
            case YAML, YML -> console.line(new RowPrinter(COLUMNS, rows).yaml(false));
        }
    }

    private Map<String, Object> row(Member member) {
        String voter = member.voter() ? "yes" : "no";
        return Map.of(
                "Address",
                member.address(),
                "Voter",
                status.votersKnown() ? voter : "unknown",
                "State",
                member.state(),
                "Commit index",
                member.commitIndex() < 0 ? "" : member.commitIndex(),
                "Error",
                member.error(),
                "Flush ms",
                member.flushMillis() < 0 ? "" : member.flushMillis());
    }

    private void printBox(Console console, List<Map<String, Object>> rows) {
        boolean errors = status.members().stream().anyMatch(member -> !member.error().isEmpty());
        List<String> columns =
                COLUMNS.stream().filter(name -> errors || !name.equals("Error")).toList();
        console.line(new RowPrinter(columns, rows).box(" Embedded Raft "));
        if (status.votersKnown()) {
            String origin =
                    status.recoveredAt().isEmpty() ? "" : ", recovered at " + status.recoveredAt();
            console.line("Group: " + status.group() + origin);
        }
        console.line(quorum());
    }

    /** One line: whether there is a quorum, and what follows from that. */
    public String quorum() {
        if (!status.votersKnown()) {
            return "Quorum: unknown, because no member of a Raft group responds.";
        }
        long voters = status.members().stream().filter(Member::voter).count();
        long healthy = status.members().stream().filter(Member::healthy).count();
        long needed = voters / 2 + 1;
        List<String> timedOut =
                status.members().stream()
                        .filter(member -> member.voter() && member.timedOut())
                        .map(Member::address)
                        .toList();
        if (!status.quorum() && !timedOut.isEmpty()) {
            return "Quorum: not confirmed, because requests to %s timed out. Check those hosts, their load and the network. If they are lost for good, run: matriarchctl raft recover"
                    .formatted(String.join(", ", timedOut));
        }
        if (!status.quorum()) {
            return "Quorum: no; %d of %d voters must be running and connected. Start those that are down. If they are lost for good, run: matriarchctl raft recover"
                    .formatted(needed, voters);
        }
        return "Quorum: yes; healthy voters: %d of %d; failures tolerated: %d."
                .formatted(healthy, voters, healthy - needed);
    }
}
