package io.matriarch.cli.command;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.MemberInsight;
import io.matriarch.cli.option.OutputFormat;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.RowPrinter;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.cli.view.ExplanationText;
import io.matriarch.cli.view.HistoryText;
import io.matriarch.cli.view.ProblemText;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.ProblemCodec;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Problem;
import io.matriarch.spi.DcsException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        customSynopsis = "${COMMAND-FULL-NAME} [OPTIONS] [CLUSTER] [MEMBER]",
        description =
                "Show what is wrong now and how to fix it, and which members could take over.")
final class ExplainCommand extends CtlCommand {
    private static final List<String> WHO_COULD =
            List.of("name", "eligible", "first", "missing_bytes", "timeline", "kinds", "reasons");

    private static final List<String> PROBLEM_COLUMNS =
            List.of(
                    "severity",
                    "code",
                    "member",
                    "since",
                    "summary",
                    "evidence",
                    "remedy",
                    "command");
    private static final List<String> WHAT_BECAME =
            List.of("at", "member", "from", "to", "rule", "timeline", "position", "lost_bytes");

    @Parameters(
            arity = "0..2",
            paramLabel = "[CLUSTER] [MEMBER]",
            description = "Name of the cluster, and the member to explain (default: all members).")
    private List<String> words = List.of();

    @Option(
            names = "--history",
            description =
                    "Show past role changes and their reasons, from the role-change journals.")
    private boolean history;

    @Option(
            names = "--check",
            description =
                    "Show only the problems, and exit with 0 (none), 1 (warning) or 2 (critical) like a monitoring plug-in.")
    private boolean check;

    @Mixin private OutputFormat format;

    @Override
    Verdict act() {
        if (!check) {
            return run();
        }
        try {
            return run();
        } catch (CtlError | DcsException | ConfigException e) {
            // The usual exit code of an error, 1, would be taken for a mere warning.
            console().line("CRITICAL: could not check the cluster: " + CtlError.sentence(e));
            return Verdict.CRITICAL;
        }
    }

    private Verdict run() {
        if (check && history) {
            throw new CtlError("--check and --history are mutually exclusive options");
        }
        // A single word is the cluster if the configuration says so or names none.
        List<String> configured =
                words.size() == 1 ? surroundings().sessions().configured(options()) : List.of();
        boolean onlyMember = !configured.isEmpty() && !configured.contains(words.get(0));
        Optional<String> cluster = onlyMember ? Optional.empty() : words.stream().findFirst();
        Optional<String> member =
                onlyMember ? Optional.of(words.get(0)) : words.stream().skip(1).findFirst();
        try (CtlSession session = open(cluster)) {
            ClusterView view = session.look(console()).picture().view();
            if (member.filter(name -> !view.members().containsKey(name)).isPresent()) {
                throw new CtlError(
                        "Member "
                                + member.get()
                                + " does not exist in cluster "
                                + session.cluster()
                                + "; its members are "
                                + String.join(", ", view.members().keySet()));
            }
            MemberInsight insight = new MemberInsight(session, console());
            if (check) {
                List<Problem> problems =
                        insight.problems(view).orElseThrow(MemberInsight::unanswered);
                return check(problems, session.cluster(), member);
            }
            return history ? history(insight, view, member) : explain(insight, view, member);
        }
    }

    /** A member knows best about itself, and the leader about all. */
    private Verdict explain(MemberInsight insight, ClusterView view, Optional<String> member) {
        List<Member> asked = new ArrayList<>(view.leaderFirst());
        asked.sort(Comparator.comparing(it -> !it.isRunning() && view.isUnlocked()));
        member.map(view.members()::get)
                .ifPresent(
                        named -> {
                            asked.remove(named);
                            asked.add(0, named);
                        });
        Map<String, Object> told =
                insight.first(asked, "GET", "/explain", Optional.empty(), "told_by");
        print(
                told,
                "members",
                WHO_COULD,
                () ->
                        new ExplanationText(told, surroundings().clock())
                                .lines(member, ClusterPicture.procedure(view)));
        return Verdict.DONE;
    }

    /** With a member's name, the problems of the other members do not count. */
    private Verdict check(List<Problem> all, String cluster, Optional<String> member) {
        List<Problem> problems =
                all.stream()
                        .filter(
                                it ->
                                        member.isEmpty()
                                                || it.member().isEmpty()
                                                || it.member().equals(member))
                        .toList();
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("status", ProblemCodec.status(problems));
        document.put(ProblemCodec.KEY, ProblemCodec.values(problems));
        print(
                document,
                ProblemCodec.KEY,
                PROBLEM_COLUMNS,
                new ProblemText(cluster, problems, surroundings().clock())::check);
        return problems.stream()
                .map(
                        it ->
                                it.severity() == Problem.Severity.CRITICAL
                                        ? Verdict.CRITICAL
                                        : Verdict.FAULTY)
                .reduce(Verdict.DONE, Verdict::worse);
    }

    /** What each member wrote down, in the order of their clocks. */
    private Verdict history(MemberInsight insight, ClusterView view, Optional<String> member) {
        List<Map<String, Object>> changes = new ArrayList<>();
        Verdict verdict = Verdict.DONE;
        for (Member one : view.members().values()) {
            if (member.map(one.name()::equals).orElse(true)) {
                Optional<Map<String, Object>> told =
                        insight.ask(
                                one, "GET", "/explain?history=true", Optional.empty(), "changes");
                told.map(document -> ExplanationText.objects(document.get("changes")))
                        .ifPresent(changes::addAll);
                verdict = told.isPresent() ? verdict : Verdict.UNKNOWN;
            }
        }
        List<Map<String, Object>> sorted = HistoryText.sorted(changes);
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("changes", sorted);
        print(
                document,
                "changes",
                WHAT_BECAME,
                () -> new HistoryText(surroundings().clock()).lines(sorted));
        return verdict;
    }

    private interface Text {
        List<String> lines();
    }

    /**
     * @param rows the key of the list that makes a table
     */
    private void print(Map<String, Object> document, String rows, List<String> columns, Text text) {
        switch (format.format()) {
            case JSON -> console().line(Json.spaced(document));
            case YAML, YML -> console().line(YamlText.block(document));
            case TSV -> console().line(table(ExplanationText.objects(document.get(rows)), columns));
            default -> text.lines().forEach(console()::line);
        }
    }

    private static String table(List<Map<String, Object>> objects, List<String> columns) {
        List<Map<String, Object>> rows = new ArrayList<>();
        for (Map<String, Object> object : objects) {
            Map<String, Object> row = new LinkedHashMap<>();
            for (String column : columns) {
                Object value = object.getOrDefault(column, "");
                row.put(
                        column,
                        value instanceof List<?> items
                                ? String.join("; ", items.stream().map(String::valueOf).toList())
                                : value);
            }
            rows.add(row);
        }
        return new RowPrinter(columns, rows).tsv();
    }
}
