package io.matriarch.cli.apply;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.restore.RebuildSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The steps that change the dynamic configuration, and that try new access rules. */
final class DynamicSteps {
    private static final String REMEDY = "; correct the rules in cluster.yml";

    private DynamicSteps() {}

    /**
     * Gives one standby the new rules as local ones, and then its own file again. After an
     * interruption, the next run finds that file different, and installs it.
     */
    record TryRules(Node standby, Map<String, Object> rules) implements Step {
        @Override
        public String title() {
            return "try the new access rules on " + standby.name();
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            List<LoginRejection> before = runner.rejectedLogins();
            List<LoginRejection> added;
            try {
                runner.reloadWith(standby, runner.facts().files().with(standby.spec(), rules));
                added = rejectedSince(before, runner);
            } finally {
                runner.reloadWith(standby, runner.facts().files());
            }
            if (!added.isEmpty()) {
                throw new StepFailure(
                        "the dynamic configuration was not changed, because with the new rules, "
                                + LoginRejection.text(added)
                                + REMEDY);
            }
        }
    }

    /**
     * The standby's own file has new rules. It gets the old ones back if they lock a member out.
     */
    record CheckLocalRules(Node standby) implements Step {
        @Override
        public String title() {
            return "check that the members can log in to " + standby.name();
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            try {
                runner.checkLogins(List.of(standby));
            } catch (StepFailure e) {
                DynamicValues installed = new DynamicValues(standby.host().config().document());
                DynamicValues wanted = new DynamicValues(standby.wanted().document());
                ClusterFiles files = runner.facts().files();
                for (SettingPath path : DynamicValues.paths(List.of(installed, wanted))) {
                    if (path.isAccessRules()) {
                        Object rules = installed.get(path).orElse(null);
                        files = files.with(standby.spec(), path.patch(rules));
                    }
                }
                runner.reloadWith(standby, files);
                throw new StepFailure(
                        "%s; %s has its former rules again%s"
                                .formatted(e.getMessage(), standby.name(), REMEDY));
            }
        }
    }

    /**
     * @param parameters those of PostgreSQL that change, and may need a restart
     */
    record Change(DynamicMerge merge, List<String> parameters) implements Step {
        @Override
        public String title() {
            return merge.writes().stream()
                    .map(SettingPath::text)
                    .collect(Collectors.joining(", ", "change ", " in the dynamic configuration"));
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            List<LoginRejection> before = runner.rejectedLogins();
            runner.markRestartDue(parameters);
            write(runner, merge.live(), merge.result());
            runner.saveHistory(merge.with(merge.result()));
            runner.awaitApplied(runner.facts().nodes());
            List<LoginRejection> added = rejectedSince(before, runner);
            if (!added.isEmpty()) {
                write(runner, merge.result(), merge.live());
                runner.saveHistory(merge);
                runner.awaitApplied(runner.facts().nodes());
                throw new StepFailure(
                        "the change was taken back, because with it, "
                                + LoginRejection.text(added)
                                + REMEDY);
            }
        }

        /** Repeats the compare-and-set, unless one of these settings has a third value by then. */
        private void write(StepRunner runner, DynamicValues from, DynamicValues to)
                throws InterruptedException {
            List<SettingPath> paths = merge.writes();
            replace(
                    runner,
                    view -> {
                        DynamicValues live =
                                new DynamicValues(
                                        view.config()
                                                .orElseThrow(
                                                        () ->
                                                                new StepFailure(
                                                                        "the DCS has no config key")));
                        for (SettingPath path : paths) {
                            if (!live.agrees(from, path) && !live.agrees(to, path)) {
                                throw new StepFailure(
                                        path.text()
                                                + " was changed in the cluster during this run");
                            }
                        }
                        return live.with(to, paths).document();
                    });
        }
    }

    record StoreSaved(Map<String, Object> config) implements Step {
        @Override
        public String title() {
            return "store the dynamic configuration of the last run, from %s; the restore uses it instead of that in the backup"
                    .formatted(DynamicHistory.SAVED_FILE);
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            // The survey could not read embedded Raft while the daemons were stopped.
            if (hasConfig(runner.view())) {
                runner.report("not stored: " + DynamicPlanner.KEPT_IN_DCS);
                return;
            }
            replace(
                    runner,
                    view -> {
                        Map<String, Object> stored = view.config().orElse(Map.of());
                        return hasConfig(view) ? stored : DynamicConfig.patch(stored, config);
                    });
        }

        private static boolean hasConfig(ClusterView view) {
            return view.systemId().isPresent() || RebuildSettings.of(view).isPresent();
        }
    }

    static void replace(StepRunner runner, Function<ClusterView, Map<String, Object>> change)
            throws InterruptedException {
        CtlSession session = runner.client().session;
        runner.await(
                any -> {
                    ClusterView view = session.picture().view();
                    Map<String, Object> document = change.apply(view);
                    return document.equals(view.config().orElse(Map.of()))
                                    || session.store().replaceConfig(view, document)
                            ? Optional.empty()
                            : Optional.of("the config key keeps changing");
                });
    }

    /** An older rejection must not block a change, which may be its repair. */
    private static List<LoginRejection> rejectedSince(
            List<LoginRejection> before, StepRunner runner) throws InterruptedException {
        return runner.rejectedLogins().stream()
                .filter(now -> before.stream().noneMatch(now::isSameLogin))
                .toList();
    }
}
