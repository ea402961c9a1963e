package io.matriarch.cli.command;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.flow.MemberRequests;
import io.matriarch.cli.flow.MemberSelection;
import io.matriarch.cli.maintenance.MaintenanceRunner;
import io.matriarch.cli.maintenance.PendingRestarts;
import io.matriarch.cli.maintenance.RollingRestart;
import io.matriarch.cli.option.Appointment;
import io.matriarch.cli.option.Force;
import io.matriarch.cli.option.MemberChoice;
import io.matriarch.cli.option.RoleChoice;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.OperatorTime;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.config.value.GucNumber;
import io.matriarch.engine.model.Member;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(name = "restart", description = "Restart PostgreSQL on members.")
final class RestartCommand extends CtlCommand {
    private static final Duration ROLLING_TIMEOUT = Duration.ofMinutes(5);

    @Mixin private MemberChoice choice;
    @Mixin private RoleChoice role;
    @Mixin private Force force;
    @Mixin private Appointment appointment;

    @Option(
            names = "--any",
            description = "Restart only one of the selected members, chosen at random.")
    private boolean any;

    @Option(
            names = "--pg-version",
            paramLabel = "VERSION",
            description = "Restart only if the running PostgreSQL is older than this version.")
    private String version;

    @Option(names = "--pending", description = "Restart only members that have a pending restart.")
    private boolean pending;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description =
                    "Maximum time for PostgreSQL to start. With --rolling, how long to wait"
                            + " for a member to stream and catch up (default: 300).")
    private String timeout;

    @Option(
            names = "--rolling",
            description =
                    "Restart one member at a time: the replicas, then the leader after a"
                            + " switchover. Resumes an unfinished rolling restart.")
    private boolean rolling;

    @Option(
            names = "--dry-run",
            description =
                    "With --rolling: check the cluster and show the plan, but change nothing.")
    private boolean dryRun;

    @Option(
            names = "--cancel",
            description = "With --rolling: give up an unfinished rolling restart.")
    private boolean cancel;

    @Spec private CommandSpec spec;

    @Override
    Verdict act() throws InterruptedException {
        if (rolling) {
            return restartRolling();
        }
        if (dryRun || cancel) {
            throw usage((dryRun ? "--dry-run" : "--cancel") + " needs --rolling");
        }
        try (CtlSession session = open(choice.cluster())) {
            ClusterPicture picture = session.current();
            MemberSelection selection = new MemberSelection(console(), picture, force.given());
            List<Member> selected = selection.select(choice.names(), role.role());
            Optional<OffsetDateTime> at = schedule();
            // A scheduled restart looks at the flag when its time has come, not now.
            List<Member> members =
                    pending && at.isEmpty()
                            ? PendingRestarts.among(surroundings(), session, picture, selected)
                            : selected;
            if (members.isEmpty()) {
                return Verdict.DONE;
            }
            confirm(selection, members, at);
            List<Member> chosen =
                    any
                            ? List.of(
                                    members.get(
                                            ThreadLocalRandom.current().nextInt(members.size())))
                            : members;
            Map<String, Object> body = body(at);
            if (at.isPresent() && picture.settings().pause()) {
                throw new CtlError("Can't schedule restart in the paused state");
            }
            MemberRequests requests = new MemberRequests(session, console(), options());
            return chosen.stream()
                    .map(member -> restart(requests, member, body))
                    .reduce(Verdict.DONE, Verdict::worse);
        }
    }

    private Verdict restartRolling() throws InterruptedException {
        for (String option : List.of("--any", "--role", "--scheduled", "--pg-version")) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw usage("--rolling cannot be combined with " + option);
            }
        }
        if (!choice.names().isEmpty()) {
            throw usage("--rolling restarts the whole cluster and takes no member names");
        }
        if (dryRun && cancel) {
            throw usage("--dry-run cannot be combined with --cancel");
        }
        Duration limit = timeout == null ? ROLLING_TIMEOUT : rollingTimeout();
        try (CtlSession session = open(choice.cluster())) {
            MaintenanceRunner runner = new MaintenanceRunner(surroundings(), session);
            RollingRestart restart = new RollingRestart(surroundings(), session, pending, limit);
            if (cancel) {
                return runner.cancel(restart, force.given());
            }
            return dryRun ? runner.dryRun(restart) : runner.run(restart, force.given());
        }
    }

    private Duration rollingTimeout() {
        return GucNumber.integer(timeout, "s")
                .filter(seconds -> seconds > 0)
                .map(Duration::ofSeconds)
                .orElseThrow(() -> usage("--timeout must be a positive number of seconds"));
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private Optional<OffsetDateTime> schedule() {
        String text = appointment.text().orElseGet(() -> force.given() ? "now" : askTime());
        return OperatorTime.parse(text, surroundings().clock());
    }

    private String askTime() {
        return console()
                .prompt(
                        "When should the restart take place (e.g. "
                                + OperatorTime.example(surroundings().clock())
                                + ") ",
                        "now");
    }

    private void confirm(
            MemberSelection selection, List<Member> members, Optional<OffsetDateTime> at) {
        if (at.isEmpty()) {
            selection.confirm("restart", members);
            return;
        }
        String time = IsoTime.text(at.get(), ' ');
        selection.ask(
                pending
                        ? "Are you sure you want to schedule restart of those members of "
                                + MemberSelection.names(members)
                                + " that have a pending restart at "
                                + time
                                + " (they are determined at that time)?"
                        : "Are you sure you want to schedule restart of members "
                                + MemberSelection.names(members)
                                + " at "
                                + time
                                + "?",
                "scheduled restart");
    }

    private Map<String, Object> body(Optional<OffsetDateTime> at) {
        String limit = version;
        if (limit == null && !force.given()) {
            limit =
                    console()
                            .prompt(
                                    "Restart if the PostgreSQL version is less than provided (e.g."
                                            + " 9.5.2) ",
                                    "");
        }
        Map<String, Object> body = new LinkedHashMap<>();
        if (pending) {
            body.put("restart_pending", true);
        }
        if (limit != null && !limit.isBlank()) {
            body.put("postgres_version", checkedVersion(limit.strip()));
        }
        at.ifPresent(time -> body.put("schedule", IsoTime.text(time)));
        if (timeout != null) {
            body.put("timeout", timeout);
        }
        return body;
    }

    /** {@code X.Y} from version 10 on, {@code X.Y.Z} before. */
    private static String checkedVersion(String text) {
        if (!text.matches("\\d+(\\.\\d+)*")) {
            throw new CtlError("Invalid PostgreSQL version: " + text);
        }
        String[] parts = text.split("\\.");
        boolean modern = parts.length == 2 && Long.parseLong(parts[0]) >= 10;
        if (!modern && parts.length != 3) {
            throw new CtlError(
                    "Invalid PostgreSQL version format: X.Y or X.Y.Z is accepted: " + text);
        }
        return text;
    }

    private Verdict restart(MemberRequests requests, Member member, Map<String, Object> body) {
        if (body.containsKey("schedule")
                && force.given()
                && member.scheduledRestart().isPresent()) {
            Verdict flushed = FlushCommand.restart(requests, member);
            if (flushed != Verdict.DONE) {
                return flushed;
            }
        }
        return requests.send(
                member,
                "restart",
                "POST",
                "/restart",
                Optional.of(body),
                MemberApi.LONG,
                answer -> report(requests, member, answer));
    }

    private static Verdict report(MemberRequests requests, Member member, RestResponse answer) {
        return switch (answer.status()) {
            case 200 -> requests.success("restart on member " + member.name());
            case 202 -> requests.success("restart scheduled on member " + member.name());
            case 409 ->
                    requests.refused(
                            "another restart is already scheduled on member " + member.name());
            default -> requests.plain("restart", member, answer);
        };
    }
}
