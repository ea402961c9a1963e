package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.flow.PauseFlow;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.Databases;
import io.matriarch.cli.generate.Renewal;
import io.matriarch.cli.maintenance.AppliedConfig;
import io.matriarch.cli.maintenance.ClusterHealth;
import io.matriarch.cli.maintenance.MaintenanceRunner;
import io.matriarch.cli.maintenance.MemberCheckApi;
import io.matriarch.cli.maintenance.Poller;
import io.matriarch.cli.maintenance.RollingRestart;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.HostRequest;
import io.matriarch.engine.host.Marker;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.CopyProgress;
import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.rest.ClusterSettings;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.spi.DcsException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Carries out the steps of a plan. A step that fails throws {@link StepFailure}. */
record StepRunner(
        Surroundings surroundings,
        Ssh ssh,
        ClusterDirectory directory,
        Facts facts,
        ClusterClient client) {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    /** A standby needs a moment to replay a new password. */
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(30);

    void setPasswords(List<String> roles) throws InterruptedException {
        checkNoMaintenance();
        new RolePasswords(leaderSql()).set(roles);
    }

    LeaderSql leaderSql() throws InterruptedException {
        ClusterView view =
                await(
                        it ->
                                Optional.of("the cluster has no leader")
                                        .filter(any -> it.isUnlocked()));
        return LeaderSql.of(ssh, facts, Optional.of(view))
                .orElseThrow(() -> new StepFailure("the leader is not on a host of this run"));
    }

    /**
     * Fails if an operator has begun a pause or a procedure that the plan does not expect. A
     * restore test yields.
     */
    ClusterView checkNoMaintenance() throws InterruptedException {
        ClusterView view = view();
        if (MaintenanceRunCodec.read(view).flatMap(RestoreOrder::testIn).isPresent()) {
            new MaintenanceRunner(surroundings, client.session).cancelRestoreTest();
            view = view();
        }
        if (isPausedByOperator(view)
                && facts.cluster().view().filter(StepRunner::isPausedByOperator).isEmpty()) {
            throw new StepFailure(
                    "an operator has turned on maintenance mode since the plan was made");
        }
        Optional<MaintenanceRun> run = MaintenanceRunCodec.read(view);
        if (run.isPresent()) {
            throw new StepFailure("the %s. %s".formatted(run.get().summary(), run.get().hint()));
        }
        return view;
    }

    private static boolean isPausedByOperator(ClusterView view) {
        return ClusterSettings.of(view).pause() && !PauseFlow.isPausedByApply(view);
    }

    void pause() throws InterruptedException {
        checkNoMaintenance();
        call(facts.nodes(), MemberRequest.Mark.of(Marker.PAUSED, ""));
        pause(true);
    }

    void resume() throws InterruptedException {
        if (isPausedByOperator(view())) {
            report("maintenance mode stays on, because an operator has turned it on too");
        } else {
            pause(false);
        }
        call(facts.nodes(), new MemberRequest.Unmark(Marker.PAUSED.name()));
    }

    void checkLogins(List<Node> servers) throws InterruptedException {
        List<String> names = servers.stream().map(Node::name).toList();
        await(LOGIN_TIMEOUT, view -> rejectedLogin(view, names));
    }

    private Optional<String> rejectedLogin(ClusterView view, List<String> servers) {
        Stream<String> stopped =
                servers.stream()
                        .filter(
                                name ->
                                        !view.members()
                                                .getOrDefault(name, Member.named(name))
                                                .isRunning())
                        .map(name -> name + " is not running, or rejects its own daemon");
        Stream<String> rejected =
                rejectedLogins(view).stream()
                        .filter(it -> servers.contains(it.server()))
                        .filter(it -> !it.role().equals(LoginRejection.LOCAL_REPLICATION))
                        .map(LoginRejection::text);
        return Stream.concat(rejected, stopped).findFirst();
    }

    /** Waits until all members have responded. */
    List<LoginRejection> rejectedLogins() throws InterruptedException {
        List<LoginRejection> rejected = new ArrayList<>();
        await(
                view -> {
                    rejected.addAll(rejectedLogins(view));
                    return Optional.empty();
                });
        return rejected;
    }

    private List<LoginRejection> rejectedLogins(ClusterView view) {
        return new MemberCheckApi(client.session.api())
                .rejectedLogins(registered(view).map(ClusterClient::member).toList());
    }

    /** The members of {@code cluster.yml} that are in the DCS, the leader first. */
    private Stream<Identity> registered(ClusterView view) {
        return view.leaderFirst().stream()
                .flatMap(member -> members(facts.nodes()).stream().filter(it -> it.is(member)));
    }

    void call(List<Node> nodes, HostRequest request) {
        AtOnce.each(nodes, node -> ssh.call(node.spec().host(), request));
    }

    void install(List<Node> nodes) throws InterruptedException {
        AtOnce.each(nodes, node -> ssh.call(node.spec().host(), node.installation()));
        if (facts.cluster().outage().isEmpty()) {
            awaitReload(
                    nodes.stream()
                            .filter(
                                    node ->
                                            node.stays()
                                                    && node.runs()
                                                    && node.needsMoreThanAddressLists())
                            .toList());
        }
    }

    private void upload(Node node, ClusterFiles files) {
        ssh.call(
                node.spec().host(),
                new MemberRequest.Install(
                        files.of(node.spec()),
                        node.host().has(Fact.MODIFIED),
                        true,
                        false,
                        List.of()));
    }

    /** Unlike the signal, the request returns after the reload, and it tests the new password. */
    private void awaitReload(List<Node> nodes) throws InterruptedException {
        for (Identity member : members(nodes)) {
            await(view -> client.send(member, "POST", "/reload", Map.of()));
        }
        awaitApplied(nodes);
    }

    /** Installs these files on a running member, and waits until it has reloaded them. */
    void reloadWith(Node node, ClusterFiles files) throws InterruptedException {
        upload(node, files);
        awaitReload(List.of(node));
    }

    /** Waits until the running members among these have applied their configuration. */
    void awaitApplied(List<Node> nodes) throws InterruptedException {
        List<Member> members = members(nodes).stream().map(ClusterClient::member).toList();
        List<Member> late =
                new AppliedConfig(surroundings, client.session)
                        .await(new ClusterPicture(client.session.cluster(), view()), members);
        if (!late.isEmpty()) {
            throw new StepFailure(
                    late.get(0).name() + " has not applied its configuration; see its log");
        }
    }

    /** The directory comes last, because it tells a repeated run that this step is due. */
    void dropOldCa() throws InterruptedException {
        awaitReload(facts.nodes());
        // The new passwords of this run are in their files already.
        ClusterSpec cluster = Databases.renewing(facts.files().cluster(), Set.of(), Set.of());
        ClusterFiles files = directory.render(cluster, Renewal.DROP_OLD_CA);
        AtOnce.each(facts.nodes(), node -> upload(node, files));
        awaitReload(facts.nodes());
        directory.update(files);
    }

    private void pause(boolean on) throws InterruptedException {
        await(
                view ->
                        toAnyMember(
                                "PATCH",
                                "/config",
                                Collections.singletonMap("pause", on ? PauseFlow.BY_APPLY : null),
                                view));
        await(
                view ->
                        view.members().values().stream()
                                .filter(member -> member.pause() != on)
                                .map(member -> member.name() + " has not seen the change")
                                .findFirst());
    }

    void restartDaemon(Node node) throws InterruptedException {
        await(
                view ->
                        Optional.of("a member is not in maintenance mode")
                                .filter(
                                        any ->
                                                !view.members().values().stream()
                                                        .allMatch(Member::pause)));
        call(List.of(node), new MemberRequest.Start());
        awaitHealthy(facts.nodes());
    }

    void restartPostgres(List<String> parameters) throws InterruptedException {
        ClusterView view = view();
        RollingRestart restart =
                new RollingRestart(surroundings, client.session, true, ssh.timeout());
        boolean unfinished =
                MaintenanceRunCodec.read(view)
                        .filter(run -> run.procedure().equals(restart.name()))
                        .isPresent();
        if (!unfinished
                && Collections.disjoint(
                        parameters,
                        ClusterHealth.of(client.session.api(), view).pendingParameters())) {
            report("no restart is needed");
        } else if (new MaintenanceRunner(surroundings, client.session).run(restart, true)
                != Verdict.DONE) {
            throw new StepFailure(
                    "the rolling restart has not finished; if a member cannot start with the new parameters, its log says why, and the other members could not restart either, so undo that edit");
        }
        call(facts.nodes(), new MemberRequest.Unmark(Marker.PARAMETERS_DUE.name()));
    }

    /**
     * Saves the dynamic configuration in the directory, and the base of the next merge on the hosts
     * too.
     */
    void saveHistory(DynamicMerge merge) {
        facts.history().write(directory, merge);
        call(
                facts.nodes().stream().filter(node -> !node.spec().witness()).toList(),
                MemberRequest.Mark.of(
                        Marker.BOOTSTRAP, facts.history().baseText(merge.nextBase())));
    }

    /** So that a repeated run still restarts PostgreSQL, if these parameters need that. */
    void markRestartDue(List<String> parameters) {
        if (!parameters.isEmpty()) {
            call(
                    facts.nodes(),
                    new MemberRequest.Mark(
                            Map.of(
                                    Marker.PARAMETERS_DUE.name(),
                                    String.join("\n", parameters) + "\n"),
                            true));
        }
    }

    /** Asks a member of {@code cluster.yml}, because one that leaves can have an old password. */
    Optional<String> toAnyMember(
            String method, String path, Map<String, Object> body, ClusterView view) {
        return registered(view)
                .findFirst()
                .map(member -> client.send(member, method, path, body))
                .orElse(Optional.of("no member is running"));
    }

    private static List<Identity> members(List<Node> nodes) {
        return nodes.stream().map(Node::identity).filter(it -> !it.isWitness()).toList();
    }

    void awaitHealthy(List<Node> nodes) throws InterruptedException {
        new HealthWait(this, nodes).run();
    }

    ClusterView view() throws InterruptedException {
        return await(view -> Optional.empty());
    }

    ClusterView await(Function<ClusterView, Optional<String>> obstacle)
            throws InterruptedException {
        return await(ssh.timeout(), obstacle);
    }

    ClusterView await(Duration limit, Function<ClusterView, Optional<String>> obstacle)
            throws InterruptedException {
        return await(limit, obstacle, view -> {});
    }

    /**
     * Polls until there is no obstacle. The time does not count while a base backup grows.
     *
     * @param afterReport gets the view of that poll, if the DCS could be read
     */
    ClusterView await(
            Duration limit,
            Function<ClusterView, Optional<String>> obstacle,
            Consumer<Optional<ClusterView>> afterReport)
            throws InterruptedException {
        Poller poller = new Poller(surroundings.nap(), limit);
        long reportAt = System.nanoTime() + REPORT_INTERVAL.toNanos();
        Map<String, Long> copied = new HashMap<>();
        String reason;
        String reported = "";
        do {
            Optional<ClusterView> seen = Optional.empty();
            try {
                ClusterView view = client.session.current().view();
                seen = Optional.of(view);
                reason = obstacle.apply(view).orElse("");
                if (reason.isEmpty()) {
                    return view;
                }
                for (Member member : view.members().values()) {
                    long bytes = member.copy().map(CopyProgress::bytes).orElse(0L);

                    if (bytes > copied.getOrDefault(member.name(), 0L)) {
                        reason =
                                member.name()
                                        + " takes a base backup: "
                                        + member.copy().orElseThrow().text();
                        copied.put(member.name(), bytes);
                        poller = new Poller(surroundings.nap(), limit);
                    }
                }
            } catch (DcsException | CtlError e) {
                reason = e.getMessage();
            }
            if (reason.endsWith("Access is denied")) {
                reason += "; " + AllowlistCheck.REMEDY;
            }
            if (System.nanoTime() - reportAt > 0) {
                if (!reason.equals(reported)) {
                    report("waiting: " + reason);
                    reported = reason;
                }
                afterReport.accept(seen);
                reportAt = System.nanoTime() + REPORT_INTERVAL.toNanos();
            }
        } while (poller.next());
        throw new StepFailure("gave up after %d s: %s".formatted(limit.toSeconds(), reason));
    }

    void report(String text) {
        surroundings.console().line("      " + text);
    }
}
