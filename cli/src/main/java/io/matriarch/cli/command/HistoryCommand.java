package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.option.OptionalCluster;
import io.matriarch.cli.option.OutputFormat;
import io.matriarch.cli.terminal.RowPrinter;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.model.HistoryLine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "history", description = "Show the history of failovers and switchovers.")
final class HistoryCommand extends CtlCommand {
    private static final List<String> COLUMNS =
            List.of("TL", "LSN", "Reason", "Timestamp", "New Leader");

    @Mixin private OptionalCluster cluster;
    @Mixin private OutputFormat format;

    @Override
    Verdict act() {
        try (CtlSession session = open(cluster.name())) {
            List<Map<String, Object>> rows = new ArrayList<>();
            CtlSession.Look look = session.look(console(), format.format());
            look.picture().view().history().orElse(List.of()).forEach(line -> rows.add(row(line)));
            RowPrinter printer = new RowPrinter(COLUMNS, rows);
            console()
                    .line(
                            switch (format.format()) {
                                case PRETTY, TOPOLOGY -> printer.box("");
                                case TSV -> printer.tsv();
                                case JSON -> printer.json(true);
                                case YAML, YML -> printer.yaml(true);
                            });
            return look.verdict();
        }
    }

    private static Map<String, Object> row(HistoryLine line) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("TL", line.timeline());
        row.put("LSN", line.switchedAt().bytes());
        row.put("Reason", line.reason());
        row.put("Timestamp", line.time().orElse(""));
        row.put("New Leader", line.newLeader().orElse(""));
        return row;
    }
}
