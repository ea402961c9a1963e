package io.matriarch.cli.apply;

import io.matriarch.cli.client.ConfiguredSessions;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.GlobalOptions;
import io.matriarch.cli.client.MemberInsight;
import io.matriarch.cli.client.Sessions;
import io.matriarch.cli.maintenance.ClusterHealth;
import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.api.DryRunDocument;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.model.Cascade;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SyncSites;
import io.matriarch.engine.plugin.RaftAdministration;
import io.matriarch.engine.rest.ClusterSettings;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.ErrorText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** The connections to the members' REST API and to embedded Raft. */
final class ClusterClient implements AutoCloseable {
    final CtlSession session;

    private final MemberInsight insight;
    private final Sessions raftSessions;
    private final boolean usesRaft;

    /**
     * @param config of matriarchctl
     */
    ClusterClient(String config, boolean usesRaft, Console console) {
        this.session =
                ConfiguredSessions.ofText(config, console)
                        .open(new GlobalOptions(), Optional.empty());
        // Separate, because the two are used at the same time.
        this.raftSessions = ConfiguredSessions.ofText(config, console);
        this.insight = new MemberInsight(session, console);
        this.usesRaft = usesRaft;
    }

    RaftAdministration raft() {
        return raftSessions.raft(new GlobalOptions(), Optional.empty());
    }

    /** Whether each voter is healthy. Empty without a quorum, and with another DCS. */
    Map<String, Boolean> voters() {
        if (!usesRaft) {
            return Map.of();
        }
        RaftAdministration.Status status = raft().status();
        return status.members().stream()
                .filter(it -> it.voter() && status.quorum())
                .collect(
                        Collectors.toMap(
                                RaftAdministration.Member::address,
                                RaftAdministration.Member::healthy));
    }

    ClusterFacts facts() {
        CompletableFuture<Map<String, Boolean>> voters =
                CompletableFuture.supplyAsync(
                        this::voters, task -> new Thread(task, "raft-voters").start());
        try {
            ClusterView view = session.current().view();
            ClusterHealth health = ClusterHealth.of(session.api(), view);
            List<String> faults = new ArrayList<>(health.problems(List.of()));
            problems(view).stream()
                    .filter(
                            it ->
                                    it.is(ProblemCode.MEMBER_LOGIN_REJECTED)
                                            || it.is(ProblemCode.MEMBER_CONFIG_INVALID)
                                            || it.is(ProblemCode.POSTGRES_CONFIG_INVALID)
                                            || it.is(ProblemCode.SLOT_MISSING))
                    .forEach(it -> faults.add(it.evidence()));
            if (usesRaft && voters.join().isEmpty()) {
                return ClusterFacts.unavailable("no majority of the Raft voters responds");
            }
            Set<String> names = view.members().keySet();
            Optional<String> outage =
                    view.isUnlocked()
                            ? Optional.of("the cluster has no leader")
                            : health.problem(view.leader().orElseThrow())
                                    .map("the leader "::concat);
            return new ClusterFacts(
                    Optional.of(view),
                    names.stream().filter(health::responds).collect(Collectors.toSet()),
                    voters.join(),
                    faults,
                    outage);
        } catch (DcsException | CtlError | CompletionException e) {
            return ClusterFacts.unavailable(
                    "could not read the cluster's state: " + ErrorText.of(e));
        }
    }

    /** Those of {@code explain}; none if no member responds. */
    List<Problem> problems(ClusterView view) {
        return insight.problems(view).orElse(List.of());
    }

    /**
     * Why these nodes are not a healthy cluster yet.
     *
     * @param allVote whether each must be a Raft voter
     */
    Optional<String> problem(ClusterView view, List<Identity> nodes, boolean allVote) {
        ClusterHealth health = ClusterHealth.of(session.api(), view);
        List<String> members =
                nodes.stream().filter(it -> !it.isWitness()).map(Identity::name).toList();
        return Optional.of("the cluster has no leader")
                .filter(any -> view.isUnlocked())
                .or(
                        () ->
                                members.stream()
                                        .flatMap(name -> health.problem(name).stream())
                                        .findFirst())
                .or(
                        () ->
                                Optional.of("there is no synchronous standby")
                                        .filter(
                                                any ->
                                                        awaitsSynchronousStandby(
                                                                view, health, members)))
                .or(() -> usesRaft ? unhealthyVoter(nodes, allVote) : Optional.empty());
    }

    private static boolean awaitsSynchronousStandby(
            ClusterView view, ClusterHealth health, List<String> members) {
        Settings settings = ClusterSettings.of(view);
        SyncSites sites =
                new SyncSites(
                        settings.synchronous(), view.leaderMember().orElseThrow().placement());
        return settings.synchronousMode() != Settings.SynchronousMode.OFF
                && !settings.pause()
                && settings.otherSite().isEmpty()
                && view.members().keySet().stream()
                        .noneMatch(
                                name ->
                                        view.sync().isVoter(name)
                                                && !view.isLeader(name)
                                                && health.problem(name).isEmpty())
                && members.stream()
                        .filter(name -> !view.isLeader(name))
                        .map(view.members()::get)
                        .anyMatch(
                                it ->
                                        sites.allows(it)
                                                && !it.tags().nosync()
                                                && !it.tags().nostream()
                                                && Cascade.usableUpstream(view, it).isEmpty());
    }

    private Optional<String> unhealthyVoter(List<Identity> nodes, boolean allVote) {
        Map<String, Boolean> voters = voters();
        return nodes.stream()
                .filter(node -> !voters.getOrDefault(node.raft(), !allVote && !voters.isEmpty()))
                .map(node -> node.name() + " is not a healthy Raft voter")
                .findFirst();
    }

    /** Returns why the node has not accepted the request. */
    Optional<String> send(Identity node, String method, String path, Map<String, Object> body) {
        return send(node, method, path, body, Duration.ofMinutes(1));
    }

    Optional<String> send(
            Identity node, String method, String path, Map<String, Object> body, Duration timeout) {
        try {
            RestResponse response =
                    session.api()
                            .send(
                                    member(node),
                                    method,
                                    path,
                                    Optional.of(body).filter(it -> !it.isEmpty()),
                                    timeout);
            String reason =
                    response.as(DryRunDocument.class)
                            .map(DryRunDocument::what)
                            .orElseGet(response::text);
            return response.status() < 300
                    ? Optional.empty()
                    : Optional.of(
                            "%s responds with %d: %s"
                                    .formatted(node.name(), response.status(), reason));
        } catch (NoResponseException e) {
            return Optional.of(node.name() + " does not respond: " + e.getMessage());
        }
    }

    static Member member(Identity node) {
        return Member.answeringAt(node.name(), Optional.of("https://" + node.rest() + "/patroni"));
    }

    @Override
    public void close() {
        session.close();
    }
}
