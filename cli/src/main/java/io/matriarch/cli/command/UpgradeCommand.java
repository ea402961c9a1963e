package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.maintenance.MaintenanceRunner;
import io.matriarch.cli.maintenance.Procedure;
import io.matriarch.cli.option.Force;
import io.matriarch.cli.option.OptionalCluster;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.cli.upgrade.Upgrade;
import io.matriarch.cli.upgrade.UpgradeOptions;
import io.matriarch.spi.DcsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "upgrade",
        description =
                "Upgrade the cluster to a new major version of PostgreSQL with pg_upgrade --link. The daemons run the steps; run the command again to watch them.")
final class UpgradeCommand extends CtlCommand {
    private static final int DCS_ATTEMPTS = 4;
    private static final int MIN_STALL_TIMEOUT = 20;

    @Mixin private OptionalCluster cluster;
    @Mixin private Force force;

    @Option(
            names = "--bin-dir",
            paramLabel = "DIR",
            description = "Directory of the new PostgreSQL binaries, on every member.")
    private String binDir;

    @Option(names = "--check", description = "Show all obstacles, or the plan, and change nothing.")
    private boolean check;

    @Option(
            names = "--finish",
            description = "Upgrade the spare standby. After this there is no rollback.")
    private boolean finish;

    @Option(
            names = "--rollback",
            description = "Return to the old version. Commits on the new version are lost.")
    private boolean rollback;

    @Option(
            names = "--spare",
            paramLabel = "MEMBER",
            description =
                    "The standby that keeps the old version until --finish (default: chosen automatically).")
    private String spare;

    @Option(
            names = "--no-spare",
            description = "Upgrade all standbys at once, and keep none for a rollback.")
    private boolean noSpare;

    @Option(
            names = "--drop-logical-slots",
            description =
                    "Accept the loss of logical slots, which pg_upgrade keeps only from PostgreSQL 17 on.")
    private boolean dropLogicalSlots;

    @Option(
            names = "--skip",
            paramLabel = "MEMBER",
            description =
                    "Go on without this member, whose daemon and PostgreSQL must be stopped. Can be repeated.")
    private List<String> skipped = new ArrayList<>();

    @Option(
            names = "--stall-timeout",
            paramLabel = "SECONDS",
            description =
                    "Roll back if a step makes no progress for this long, unless that would lose commits (default: 600).")
    private int stallTimeout = 600;

    @Override
    Verdict act() throws InterruptedException {
        if (stallTimeout < MIN_STALL_TIMEOUT) {
            throw new CtlError(
                    "--stall-timeout must be at least " + MIN_STALL_TIMEOUT + " seconds");
        }
        if (finish && rollback || binDir == null && !finish && !rollback) {
            throw new CtlError("Give --bin-dir, --finish or --rollback");
        }
        if (binDir != null && !binDir.startsWith("/")) {
            throw new CtlError("--bin-dir must be an absolute path");
        }
        if (spare != null && noSpare) {
            throw new CtlError("--spare and --no-spare exclude each other");
        }
        try (CtlSession session = open(cluster.name())) {
            connect(session);
            MaintenanceRunner runner = new MaintenanceRunner(surroundings(), session);
            return check
                    ? runner.dryRun(procedure(session))
                    : runner.run(procedure(session), force.given());
        }
    }

    /** This command may be the one that ends an outage, so it does not give up on a slow DCS. */
    private static void connect(CtlSession session) {
        for (int attempt = 1; ; attempt++) {
            try {
                session.picture();
                return;
            } catch (DcsException.NotApplied e) {
                if (attempt == DCS_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private Procedure procedure(CtlSession session) {
        UpgradeOptions.Action action =
                finish
                        ? UpgradeOptions.Action.FINISH
                        : rollback ? UpgradeOptions.Action.ROLLBACK : UpgradeOptions.Action.UPGRADE;
        return new Upgrade(
                session,
                new UpgradeOptions(
                        action,
                        binDir == null ? "" : Path.of(binDir).toString(),
                        Optional.ofNullable(spare),
                        noSpare,
                        dropLogicalSlots,
                        new TreeSet<>(skipped),
                        Duration.ofSeconds(stallTimeout)));
    }
}
