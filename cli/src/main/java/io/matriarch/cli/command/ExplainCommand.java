package io.matriarch.cli.command;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.MemberInsight;
import io.matriarch.cli.option.OutputFormat;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.cli.view.DocumentPrinter;
import io.matriarch.cli.view.ExplanationText;
import io.matriarch.cli.view.HistoryText;
import io.matriarch.cli.view.ProblemText;
import io.matriarch.engine.api.ExplanationDocument;
import io.matriarch.engine.api.JournalDocument;
import io.matriarch.engine.api.ProblemsDocument;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.model.RoleChange;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.net.HostResolver;
import io.matriarch.spi.net.Resolution;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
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
            return runAndReportDns();
        }
        try {
            return runAndReportDns();
        } catch (CtlError | DcsException | ConfigException e) {
            // The usual exit code of an error, 1, would be taken for a mere warning.
            console().line("CRITICAL: could not check the cluster: " + CtlError.sentence(e));
            return Verdict.CRITICAL;
        }
    }

    /** No member can report that the lookups of this host fail. */
    private Verdict runAndReportDns() {
        try {
            return run();
        } catch (CtlError | DcsException e) {
            Map<String, Resolution> failures = HostResolver.system().failures();
            if (failures.isEmpty()) {
                throw e;
            }
            String names =
                    failures.entrySet().stream()
                            .map(
                                    it ->
                                            it.getKey()
                                                    + " ("
                                                    + it.getValue().failure().orElseThrow()
                                                    + ")")
                            .collect(Collectors.joining(", "));
            throw new CtlError(
                    "%s\nThis host cannot resolve these names through DNS [%s]: %s. Repair the DNS server or its records, or add the names to /etc/hosts on this host. Running members keep the last addresses, so the cluster may still work."
                            .formatted(CtlError.sentence(e), ProblemCode.DNS_FAILING.key(), names),
                    e);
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
        RestResponse response =
                insight.first(asked, "/explain", Optional.empty(), ExplanationDocument.class);
        ExplanationDocument document = response.require(ExplanationDocument.class);
        List<String> text =
                new ExplanationText(document, surroundings().clock())
                        .lines(member, ClusterPicture.procedure(view));
        printer("members", WHO_COULD).printUnchanged(response, text);
        // The daemons do not know how their files were made.
        if (response.text().contains("edit-config") && clusterFile().isPresent()) {
            console()
                    .errorLine(
                            "Hint: this cluster is generated. Instead of edit-config, edit %s and run apply, unless the cluster has no leader."
                                    .formatted(clusterFile().get()));
        }
        return Verdict.DONE;
    }

    /** With a member's name, the problems of the other members do not count. */
    private Verdict check(List<Problem> all, String cluster, Optional<String> member) {
        List<Problem> problems = new ArrayList<>(all);
        member.ifPresent(name -> problems.removeIf(it -> !it.member().orElse(name).equals(name)));
        List<String> text = new ProblemText(cluster, problems, surroundings().clock()).check();
        printer("problems", PROBLEM_COLUMNS).print(ProblemsDocument.of("", "", problems), text);
        return problems.stream()
                .map(
                        it ->
                                it.severity() == Problem.Severity.CRITICAL
                                        ? Verdict.CRITICAL
                                        : Verdict.FAULTY)
                .reduce(Verdict.DONE, Verdict::worse);
    }

    private DocumentPrinter printer(String rows, List<String> columns) {
        return new DocumentPrinter(console(), format.format(), rows, columns);
    }

    /** What each member wrote down, in the order of their clocks. */
    private Verdict history(MemberInsight insight, ClusterView view, Optional<String> member) {
        List<RestResponse> journals = new ArrayList<>();
        Verdict verdict = Verdict.DONE;
        for (Member one : view.members().values()) {
            if (member.map(one.name()::equals).orElse(true)) {
                Optional<RestResponse> journal = insight.journal(one);
                journal.ifPresent(journals::add);
                verdict = journal.isPresent() ? verdict : Verdict.UNKNOWN;
            }
        }
        List<RoleChange> changes =
                journals.stream()
                        .flatMap(it -> it.require(JournalDocument.class).changes().stream())
                        .sorted(Comparator.comparing(RoleChange::at))
                        .toList();
        List<String> text = new HistoryText(surroundings().clock()).lines(changes);
        printer("changes", WHAT_BECAME).printMerged(journals, "at", text);
        return verdict;
    }
}
