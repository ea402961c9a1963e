package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.maintenance.MaintenanceRunner;
import io.matriarch.cli.option.Force;
import io.matriarch.cli.option.OptionalCluster;
import io.matriarch.cli.restore.Restore;
import io.matriarch.cli.restore.RestoreOptions;
import io.matriarch.cli.restore.RestoreOptions.Action;
import io.matriarch.cli.restore.RestoreTestRunner;
import io.matriarch.cli.restore.TargetTime;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.engine.restore.RestoreTarget.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "restore",
        description =
                "Restore a backup to a point in time, beside the running cluster. The daemons run the steps; run the command again to watch them.")
final class RestoreCommand extends CtlCommand {
    @Mixin private OptionalCluster cluster;
    @Mixin private Force force;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description =
                    "Target: a time, such as \"2026-01-31 10:00+01\" or \"15 minutes ago\". Without a zone, it is local.")
    private String time;

    @Option(
            names = "--to-name",
            paramLabel = "NAME",
            description = "Target: a restore point from pg_create_restore_point().")
    private String name;

    @Option(names = "--to-lsn", paramLabel = "LSN", description = "Target: a WAL position.")
    private String lsn;

    @Option(
            names = "--to-xid",
            paramLabel = "XID",
            description = "Target: the commit of a transaction.")
    private String xid;

    @Option(names = "--to-end", description = "Target: the end of the WAL archive.")
    private boolean end;

    @Option(names = "--exclusive", description = "Stop just before the time, LSN or transaction.")
    private boolean exclusive;

    @Option(
            names = "--backup",
            paramLabel = "NAME",
            description = "The base backup (default: the newest one that can reach the target).")
    private String backup;

    @Option(
            names = "--timeline",
            paramLabel = "NUMBER",
            description =
                    "The timeline to follow (default: that of the cluster, or else the newest in the archive).")
    private Integer timeline;

    @Option(
            names = "--member",
            paramLabel = "MEMBER",
            description = "The member that restores the backup (default: a standby).")
    private String member;

    @Option(names = "--check", description = "Show the obstacles or the plan, and change nothing.")
    private boolean check;

    @Option(names = "--discard", description = "Stop the restored server, and delete its data.")
    private boolean discard;

    @Option(
            names = "--promote",
            description =
                    "Make the restored data the cluster's. Commits after the target are lost.")
    private boolean promote;

    @Option(
            names = "--accept-data-loss",
            description =
                    "Let a restore to the end go on although a member or the archive has commits that it lacks. --force does not imply this.")
    private boolean acceptDataLoss;

    @Option(
            names = "--rollback",
            description = "Return to the data from before --promote. Commits since then are lost.")
    private boolean rollback;

    @Option(names = "--finish", description = "Delete the data that was kept for a rollback.")
    private boolean finish;

    @Option(
            names = "--test",
            description =
                    "Restore to the end of the WAL archive, record the result, and discard the data.")
    private boolean test;

    @Option(
            names = "--if-due",
            description =
                    "With --test, for a timer on every member: test on a standby if restore.test_interval has passed, and otherwise do nothing.")
    private boolean ifDue;

    @Option(
            names = "--abandon",
            description = "Without a primary: end the restore, and leave all data where it is.")
    private boolean abandon;

    @Option(
            names = "--skip",
            paramLabel = "MEMBER",
            description =
                    "Go on without this member, whose daemon and PostgreSQL must be stopped. Can be repeated.")
    private List<String> skipped = new ArrayList<>();

    @Override
    Verdict act() throws InterruptedException {
        if (ifDue && (!test || check || backup != null || timeline != null || member != null)) {
            throw new CtlError(
                    "--if-due needs --test, and cannot be combined with --check, --backup, --timeline or --member");
        }
        if (acceptDataLoss && !end && !promote) {
            throw new CtlError("--accept-data-loss needs --to-end or --promote");
        }
        Optional<RestoreTarget> target = target();
        RestoreOptions options =
                new RestoreOptions(
                        action(target.isPresent()),
                        target,
                        time != null && TargetTime.isRelative(time),
                        Optional.ofNullable(member),
                        skipped,
                        acceptDataLoss);
        try (CtlSession session = open(cluster.name())) {
            MaintenanceRunner runner = new MaintenanceRunner(surroundings(), session);
            Restore restore = new Restore(session, options);
            if (check) {
                return runner.dryRun(restore);
            }
            if (!test) {
                return runner.run(restore, force.given());
            }
            RestoreTestRunner restoreTest = new RestoreTestRunner(surroundings(), session);
            return ifDue ? restoreTest.runIfDue() : restoreTest.run(options);
        }
    }

    private Action action(boolean hasTarget) {
        Map<Action, Boolean> given =
                new HashMap<>(
                        Map.of(
                                Action.RECOVER,
                                hasTarget && !promote && !test,
                                Action.TEST,
                                test,
                                Action.ABANDON,
                                abandon,
                                Action.PROMOTE,
                                promote,
                                Action.ROLLBACK,
                                rollback,
                                Action.DISCARD,
                                discard,
                                Action.FINISH,
                                finish));
        given.values().removeIf(flag -> !flag);
        if (given.size() != 1) {
            throw new CtlError(
                    "Give a target such as --to-time, or one of --discard, --promote, --rollback, --finish, --abandon and --test; only --promote can be combined with a target");
        }
        return given.keySet().iterator().next();
    }

    private Optional<RestoreTarget> target() {
        Map<Kind, String> given = new HashMap<>();
        given.put(
                Kind.TIME,
                time == null ? null : IsoTime.text(TargetTime.parse(time, surroundings().clock())));
        given.put(Kind.NAME, name);
        given.put(Kind.LSN, lsn);
        given.put(Kind.XID, xid);
        given.put(Kind.END, end || test ? "" : null);
        given.values().removeIf(Objects::isNull);
        if (given.size() > 1) {
            throw new CtlError(
                    "Give only one of --to-time, --to-name, --to-lsn, --to-xid, --to-end and --test");
        }
        if (given.isEmpty()
                && (exclusive || backup != null || timeline != null || member != null)) {
            throw new CtlError(
                    "--exclusive, --backup, --timeline and --member need a target, such as --to-time");
        }
        try {
            return given.keySet().stream()
                    .findFirst()
                    .map(
                            kind ->
                                    new RestoreTarget(
                                            kind,
                                            given.get(kind),
                                            exclusive,
                                            Optional.ofNullable(backup),
                                            Optional.ofNullable(timeline)));
        } catch (IllegalArgumentException e) {
            throw new CtlError("Invalid target: " + e.getMessage(), e);
        }
    }
}
