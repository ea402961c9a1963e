package io.matriarch.cli.apply;

import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.cli.maintenance.MemberCheckApi;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.Marker;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.engine.host.TakeoverRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The steps of a takeover. The host has {@link Marker#TAKEOVER} from the first to the last. */
final class TakeoverSteps {
    private TakeoverSteps() {}

    /** The member's files, from which the cluster gets its first dynamic configuration. */
    private static Map<String, String> filesWithoutStrictMode(Node node) {
        Map<String, Object> lenient =
                Map.of("bootstrap", Map.of("dcs", Map.of(StrictMode.KEY, false)));
        boolean strict = StrictMode.isOn(DynamicSettings.of(node.files().cluster()));
        return (strict ? node.files().with(node.spec(), lenient) : node.files()).of(node.spec());
    }

    record CreateTablespaces(Node node, List<String> directories) implements Step {
        @Override
        public String title() {
            return "create %s on %s, for the tablespaces; mount any disk for that first"
                    .formatted(String.join(", ", directories), node.name());
        }

        @Override
        public void run(StepRunner runner) {
            runner.call(List.of(node), new TakeoverRequest.CreateTablespaces(directories));
        }
    }

    record Prepare(Node node) implements Step {
        @Override
        public String title() {
            return "install the files on %s, and check that it reaches the DCS"
                    .formatted(node.name());
        }

        @Override
        public void run(StepRunner runner) {
            runner.call(List.of(node), new TakeoverRequest.Prepare(filesWithoutStrictMode(node)));
            runner.call(
                    List.of(node), new TakeoverRequest.CheckDcs(node.files().cluster().usesRaft()));
        }
    }

    record Reinstall(Node node) implements Step {
        @Override
        public String title() {
            return new Step.Install(List.of(node)).title();
        }

        @Override
        public void run(StepRunner runner) {
            runner.call(
                    List.of(node),
                    new MemberRequest.Install(
                            filesWithoutStrictMode(node),
                            node.host().has(Fact.MODIFIED),
                            true,
                            false,
                            List.of()));
        }
    }

    record StartDaemon(Node node) implements Step {
        @Override
        public String title() {
            return "start the daemon on %s, which takes over the running server, and starts it at boot from now on"
                    .formatted(node.name());
        }

        @Override
        public void run(StepRunner runner) {
            runner.call(
                    List.of(node),
                    new TakeoverRequest.StartDaemon(
                            Survey.postgres(
                                    node.spec(),
                                    node.wanted(),
                                    node.wanted().get("postgresql.data_dir"))));
        }
    }

    /** An edit of {@code cluster.yml} can be the repair of an earlier attempt. */
    record UpdateDynamic() implements Step {
        @Override
        public String title() {
            return "apply any edit of the dynamic configuration";
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            DynamicSteps.replace(
                    runner,
                    view -> {
                        DynamicMerge merge =
                                runner.facts()
                                        .mergeWith(view)
                                        .orElseThrow(
                                                () -> new StepFailure("the DCS has no config key"));
                        return merge.live()
                                .with(
                                        merge.wanted(),
                                        merge.writes().stream()
                                                .filter(it -> !it.text().equals(StrictMode.KEY))
                                                .toList())
                                .document();
                    });
        }
    }

    /**
     * @param altered the parameters for which {@code ALTER SYSTEM} would override {@code
     *     cluster.yml}
     */
    record Restart(Node node, List<String> altered) implements Step {
        @Override
        public String title() {
            String reset =
                    altered.isEmpty()
                            ? ""
                            : "run ALTER SYSTEM RESET for %s, which cluster.yml now sets, and "
                                    .formatted(String.join(", ", altered));
            return "%srestart PostgreSQL on %s; all sessions end, and writes fail until it is back"
                    .formatted(reset, node.name());
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.awaitApplied(List.of(node));
            List<String> errors =
                    new MemberCheckApi(runner.client().session.api())
                            .restartErrors(ClusterClient.member(node.identity()));
            if (!errors.isEmpty()) {
                throw new StepFailure(
                        "PostgreSQL was not restarted, because it would not start again: "
                                + String.join("; ", errors));
            }
            if (!altered.isEmpty()) {
                runner.leaderSql()
                        .run(
                                altered.stream()
                                        .map(
                                                name ->
                                                        "ALTER SYSTEM RESET "
                                                                + LeaderSql.identifier(name)));
            }
            Optional<String> failure =
                    runner.client()
                            .send(
                                    node.identity(),
                                    "POST",
                                    "/restart",
                                    Map.of(),
                                    runner.ssh().timeout());
            if (failure.isPresent()) {
                throw new StepFailure("could not restart PostgreSQL: " + failure.get());
            }
        }
    }

    /** Until its restart, the server has rejected their base backups. */
    record AwaitStandbys() implements Step {
        @Override
        public String title() {
            return "wait until the other members have taken a base backup, and stream";
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            new HealthWait(runner, runner.facts().nodes()).afterRepair().run();
        }
    }

    record Complete(Node node, boolean strict) implements Step {
        @Override
        public String title() {
            return strict
                    ? "turn strict mode on, which completes the takeover"
                    : "complete the takeover";
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            if (strict) {
                runner.await(
                        view ->
                                runner.toAnyMember(
                                        "PATCH", "/config", Map.of(StrictMode.KEY, true), view));
            }
            runner.reloadWith(node, node.files());
            runner.call(List.of(node), new MemberRequest.Unmark(Marker.TAKEOVER.name()));
        }
    }
}
