package io.matriarch.engine.decide.explain;

import io.matriarch.engine.decide.loop.Decider;
import io.matriarch.engine.decide.loop.HaState;
import io.matriarch.engine.decide.loop.Switchover;
import io.matriarch.engine.decide.rules.Candidates;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Explanation.Prospect;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.model.Reason;
import io.matriarch.engine.model.Rehearsal;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SyncSites;
import io.matriarch.engine.port.PostgresAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What would come of a request if it stood in the store now. The leader's own rule judges, and the
 * candidate's where nobody leads.
 */
public final class Rehearsals {
    private final Situation here;
    private final FailoverRequest request;
    private final ClusterView cluster;
    private final List<Prospect> runners;

    private Rehearsals(Situation here, FailoverRequest request) {
        this.here = here;
        this.request = request;
        this.cluster = here.cluster().requesting(Optional.of(request));
        this.runners = Foresight.prospects(here, cluster, List.of());
    }

    /**
     * @param here the store answers, and everybody was asked a moment ago
     * @param request unscheduled
     * @throws IllegalStateException one sentence, if the store does not answer
     */
    public static Rehearsal of(Situation here, FailoverRequest request, List<Problem> ownProblems) {
        if (here.view().isEmpty()) {
            throw new IllegalStateException(
                    here.me().name()
                            + " cannot read the cluster state because the DCS is unreachable");
        }
        Rehearsals rehearsals = new Rehearsals(here, request);
        Rehearsal result =
                rehearsals.cluster.leader().isPresent()
                        ? rehearsals.byLeader(rehearsals.cluster.leader().get())
                        : rehearsals.withoutLeader();
        Stream<String> defects =
                result.successors().stream()
                        .map(here.cluster().members()::get)
                        .flatMap(member -> HostDefect.warning(member).stream());
        return result.withWarnings(
                Stream.concat(defects, rewindObstacles(here, ownProblems)).toList());
    }

    /** Any member can be the source or the target of the next rewind. */
    private static Stream<String> rewindObstacles(Situation here, List<Problem> ownProblems) {
        Stream<Problem> others =
                here.peers().values().stream()
                        .flatMap(answer -> answer.status().stream())
                        .flatMap(status -> status.problems().stream());
        return Stream.concat(ownProblems.stream(), others)
                .filter(problem -> problem.is(ProblemCode.REWIND_WOULD_FAIL))
                .map(problem -> problem.summary() + ": " + problem.evidence())
                .sorted();
    }

    private Rehearsal byLeader(String leader) {
        Situation leaders = new Viewpoint(here, cluster).ofLeader();
        Candidates candidates = Candidates.forHandover(leaders);
        List<String> next = successors(candidates);
        List<Prospect> prospects = new ArrayList<>();
        for (Prospect runner : runners) {
            Optional<Reason> obstacle = candidates.whyNot(cluster.members().get(runner.name()));
            prospects.add(
                    new Prospect(
                            runner.name(),
                            next.contains(runner.name()),
                            runner.missing(),
                            runner.timeline(),
                            obstacle.map(List::of).orElse(List.of()),
                            runner.warning()));
        }

        Optional<Move> move = Switchover.afterReplay(leaders);
        boolean possible = move.filter(Rehearsals::handsOver).isPresent();
        if (!possible) {
            return refused(move.map(Rehearsals::why).orElse("nothing would be done"), prospects);
        }
        String done =
                leader
                        + (here.followsOtherSite()
                                ? " would release the leader lease; "
                                : " would run a checkpoint, stop PostgreSQL and release the leader lease; ")
                        + Outlook.either(next)
                        + (here.followsOtherSite()
                                ? " would become the standby leader, and "
                                : " would be promoted, and ")
                        + leader
                        + " would follow it"
                        + excludedStandbys(next)
                        + CrashOutlook.backlog(here, next)
                        + delay(leaders);
        return request.leader().isPresent()
                ? new Rehearsal(
                        true,
                        done,
                        OptionalLong.of(0),
                        "nothing in logged tables: the lease is released only when the candidate has all WAL"
                                + unloggedTables(),
                        prospects)
                : new Rehearsal(
                        true,
                        done,
                        missing(prospects),
                        loss(prospects)
                                + "; a switchover would wait until it has all WAL"
                                + unloggedTables(),
                        prospects);
    }

    /** A standby cluster has no rows in them. */
    private String unloggedTables() {
        return here.followsOtherSite() ? "" : "; unlogged tables are empty on the new primary";
    }

    /** A handover needs no quorum, so it can promote a member that would not win a failover. */
    private List<String> successors(Candidates candidates) {
        List<Prospect> able =
                runners.stream()
                        .filter(it -> request.accepts(cluster.members().get(it.name())))
                        .filter(it -> candidates.whyNot(cluster.members().get(it.name())).isEmpty())
                        .toList();
        boolean ranked = able.stream().anyMatch(Prospect::first);
        return able.stream().filter(it -> it.first() || !ranked).map(Prospect::name).toList();
    }

    /** Warns if the site of a new leader leaves it without a synchronous standby. */
    private String excludedStandbys(List<String> successors) {
        Settings.Synchronous settings = here.settings().synchronous();
        return successors.stream()
                .map(cluster.members()::get)
                .map(it -> SyncSites.missingStandby(settings, it, cluster.members().values()))
                .flatMap(Optional::stream)
                .findFirst()
                .map(warning -> ". " + warning)
                .orElse("");
    }

    /** A request waits for a running action, unless PostgreSQL hangs. */
    private static String delay(Situation leader) {
        return HaState.of(leader) == HaState.BUSY && !leader.health().isHung()
                ? ". The request would first wait for the running action: "
                        + leader.action().orElseThrow().action().title()
                : "";
    }

    private static boolean handsOver(Move move) {
        return move.effects().stream()
                .anyMatch(e -> e instanceof Effect.Start || e instanceof Effect.Release);
    }

    /** Only a failover to a chosen member comes here. */
    private Rehearsal withoutLeader() {
        String candidate = request.candidate().orElse("");
        List<Prospect> prospects =
                runners.stream().filter(one -> one.name().equals(candidate)).toList();
        boolean possible = prospects.stream().anyMatch(Prospect::first);
        if (!possible) {
            return waitsForPrimary(prospects)
                    ? pending(candidate, prospects)
                    : refused(candidate + " would not acquire the leader lease", prospects);
        }
        Optional<PostgresAction.FetchWal> fetch =
                Decider.decide(new Viewpoint(here, cluster).withoutLeader(candidate, Set.of()))
                        .walFetch();
        Optional<String> source = fetch.map(it -> it.source().name());
        OptionalLong missing =
                fetch.map(it -> Foresight.end(here, cluster).minus(it.target().end()))
                        .map(bytes -> OptionalLong.of(Math.max(0, bytes)))
                        .orElseGet(() -> missing(prospects));
        return new Rehearsal(
                true,
                "there is no leader; %s would %sacquire the leader lease and be promoted"
                        .formatted(
                                candidate,
                                source.map("fetch the WAL that it lacks from %s, "::formatted)
                                        .orElse("")),
                missing,
                lossWithoutLeader(candidate, source, missing) + unloggedTables(),
                prospects);
    }

    private static boolean waitsForPrimary(List<Prospect> candidate) {
        List<Reason> reasons = candidate.stream().flatMap(it -> it.reasons().stream()).toList();
        return !reasons.isEmpty()
                && reasons.stream().allMatch(reason -> reason.kind() == Reason.Kind.PRIMARY);
    }

    private static Rehearsal pending(String candidate, List<Prospect> prospects) {
        return new Rehearsal(
                false,
                "the request would be accepted, but %s would wait while another member may accept writes"
                        .formatted(candidate),
                OptionalLong.empty(),
                "the WAL that %s has not received when that member stops".formatted(candidate),
                prospects);
    }

    /** The former leader can have written more than it published. */
    private String lossWithoutLeader(
            String candidate, Optional<String> source, OptionalLong missing) {
        String amount =
                "the WAL that %s has not received, at least %d bytes; the former leader may have written more"
                        .formatted(source.orElse("the candidate"), missing.orElse(0));
        return Foresight.prospects(here, here.cluster().requesting(Optional.empty()), List.of())
                .stream()
                .filter(prospect -> prospect.name().equals(source.orElse(candidate)))
                .flatMap(prospect -> prospect.reasons().stream())
                .filter(reason -> reason.kind() == Reason.Kind.SYNCHRONOUS)
                .findFirst()
                .map(reason -> amount + ", including acknowledged commits: " + reason.sentence())
                .orElse(amount);
    }

    private static Rehearsal refused(String why, List<Prospect> prospects) {
        return new Rehearsal(
                false,
                why,
                OptionalLong.of(0),
                "nothing, because the request would be refused",
                prospects);
    }

    private static String why(Move move) {
        return move.reasons().isEmpty()
                ? move.message()
                : String.join("; ", move.reasons().stream().map(Reason::sentence).toList());
    }

    private static OptionalLong missing(List<Prospect> prospects) {
        return prospects.stream()
                .filter(Prospect::first)
                .findFirst()
                .map(Prospect::missing)
                .orElse(OptionalLong.empty());
    }

    private static String loss(List<Prospect> prospects) {
        OptionalLong missing = missing(prospects);
        return missing.isEmpty()
                ? "the WAL that the candidate has not received (amount unknown)"
                : "the WAL that the candidate has not received, currently "
                        + missing.getAsLong()
                        + " bytes";
    }
}
