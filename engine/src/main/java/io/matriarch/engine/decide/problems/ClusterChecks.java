package io.matriarch.engine.decide.problems;

import static io.matriarch.engine.model.ProblemCode.AUTHENTICATION_FAILED;
import static io.matriarch.engine.model.ProblemCode.MAINTENANCE_MODE;
import static io.matriarch.engine.model.ProblemCode.MEMBER_DOWN;
import static io.matriarch.engine.model.ProblemCode.MEMBER_UNREACHABLE;
import static io.matriarch.engine.model.ProblemCode.MULTIPLE_PRIMARIES;
import static io.matriarch.engine.model.ProblemCode.NOT_STREAMING;
import static io.matriarch.engine.model.ProblemCode.NO_FAILOVER_CANDIDATE;
import static io.matriarch.engine.model.ProblemCode.NO_PRIMARY;
import static io.matriarch.engine.model.ProblemCode.POSTGRES_DOWN;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.model.RemovedMembers;
import io.matriarch.engine.model.ServerState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Problems of the whole cluster, and of members that cannot report their own. */
final class ClusterChecks {
    /** The codes that can depend on the responses of the other members. */
    static final Set<ProblemCode> FROM_SURVEY =
            Set.of(
                    MULTIPLE_PRIMARIES,
                    NO_PRIMARY,
                    MEMBER_UNREACHABLE,
                    MEMBER_DOWN,
                    ProblemCode.DUPLICATE_MEMBER,
                    NO_FAILOVER_CANDIDATE);

    private static final String STILL_WRITES = ", but its PostgreSQL still accepts writes";

    private final ProblemFacts facts;
    private final ProblemTracker previous;
    private final OutageCauses causes;
    private final Situation s;

    ClusterChecks(ProblemFacts facts, ProblemTracker previous, OutageCauses causes) {
        this.causes = causes;
        this.facts = facts;
        this.previous = previous;
        this.s = facts.situation();
    }

    List<Finding> check() {
        List<Finding> findings = new ArrayList<>();
        if (s.settings().pause()) {
            findings.add(maintenanceMode());
        }
        blockedProcedure().ifPresent(findings::add);
        Optional<ClusterView> known = s.view().or(s::lastView);
        known.ifPresent(view -> findings.addAll(withoutKey(view)));
        if (known.isPresent() && facts.surveyed()) {
            ClusterView cluster = known.get();
            cluster.members().values().stream()
                    .filter(member -> !member.name().equals(s.me().name()))
                    .forEach(member -> otherMember(cluster, member).ifPresent(findings::add));
            findings.addAll(DuplicateChecks.check(s));
            leadership(cluster).ifPresent(findings::add);
        } else if (facts.surveyed() && s.term().isPresent()) {
            findings.addAll(beforeFirstRead());
        }
        return findings;
    }

    /** The members are known only from the saved term. */
    private List<Finding> beforeFirstRead() {
        List<Finding> findings = new ArrayList<>();
        s.peers().keySet().stream()
                .filter(name -> Problems.response(s, name).isEmpty())
                .forEach(name -> findings.add(unreachable(s.member(name))));
        boolean writable =
                s.mayTakeWrites()
                        || facts.leaderServer() == ServerState.PRIMARY
                        || s.peers().keySet().stream().anyMatch(this::runsAsPrimary);
        if (!writable && !s.followsOtherSite() && DcsChecks.isFailing(s, facts.dcs())) {
            findings.add(
                    new Failovers(s)
                            .noPrimary(
                                    Duration.ZERO,
                                    facts.dcs(),
                                    causes,
                                    Problems.lastLeader(s).filter(this::isUnresponsive)));
        }
        return findings;
    }

    private Optional<Finding> blockedProcedure() {
        if (s.settings().document().get(MaintenanceRun.KEY) instanceof Map<?, ?> run
                && MaintenanceRun.DAEMONS.equals(run.get("owner"))
                && run.get("error") instanceof String error) {
            return Optional.of(
                    Finding.of(
                                    ProblemCode.PROCEDURE_BLOCKED,
                                    "the " + run.get("procedure") + " cannot go on")
                            .criticalIf(s.unlocked())
                            .withEvidence(error)
                            .withRemedy(String.valueOf(run.get("hint"))));
        }
        return Optional.empty();
    }

    private Finding maintenanceMode() {
        Finding finding =
                Finding.of(
                        MAINTENANCE_MODE,
                        "maintenance mode is on, so there is no automatic failover");
        Optional<String> procedure = Problems.procedureRemedy(s);
        if (procedure.isPresent()) {
            return finding.withRemedy(procedure.get());
        }
        return Problems.absentLeader(s)
                .map(
                        leader ->
                                finding.withRemedy(
                                        "do not resume while the daemon of %s is down, because its PostgreSQL may still accept writes; start that daemon first"
                                                .formatted(leader)))
                .orElseGet(
                        () ->
                                finding.withRemedy(
                                        "when the maintenance is over, resume",
                                        Commands.ctl(s, "resume")));
    }

    /** The term keeps the members that the leader has seen in the last 30 minutes. */
    private List<Finding> withoutKey(ClusterView view) {
        return s.term().stream()
                .flatMap(term -> term.members().keySet().stream())
                .filter(name -> !name.equals(s.me().name()) && !view.members().containsKey(name))
                .filter(name -> stillWrites(name) || !isRemoved(name))
                .map(this::down)
                .toList();
    }

    private boolean isRemoved(String name) {

        return RemovedMembers.of(s.settings()).covers(name, s.term().orElseThrow().idOf(name));
    }

    private Finding down(String name) {
        String otherwise =
                stillWrites(name)
                        ? "if you cannot, stop its PostgreSQL before another member is promoted"
                        : "if you removed it for good, this warning ends after 30 minutes, or at once with: "
                                + Commands.markRemoved(s, name);
        return Finding.of(MEMBER_DOWN, name + " has left the cluster")
                .about(name)
                .criticalIf(stillWrites(name) && !s.settings().pause())
                .withEvidence(
                        "the DCS has no member key for it"
                                + (stillWrites(name) ? STILL_WRITES : ""))
                .withRemedy(
                        "start the daemon on %s, and check that it can reach the DCS; %s"
                                .formatted(name, otherwise));
    }

    private boolean stillWrites(String name) {
        return runsUnregisteredPrimary(name)
                || facts.leaderServer() == ServerState.PRIMARY
                        && Problems.lastLeader(s).filter(name::equals).isPresent();
    }

    /**
     * Another member may use that address by now. A standby cluster may know the name only from a
     * snapshot of the primary cluster.
     */
    private boolean runsUnregisteredPrimary(String name) {
        if (facts.unregisteredServers().get(name) != ServerState.PRIMARY || s.followsOtherSite()) {
            return false;
        }
        Optional<String> address = s.member(name).connUrl();
        return s.lastView().stream()
                .flatMap(view -> view.members().values().stream())
                .noneMatch(other -> address.isPresent() && other.connUrl().equals(address));
    }

    private Optional<Finding> otherMember(ClusterView cluster, Member member) {
        String name = member.name();
        // Patroni and older releases report no problems, so their member key has to do.
        boolean silentAboutItself = member.id().isEmpty() && !member.isBlank();
        if (silentAboutItself && !member.isRunning()) {
            return Optional.of(member.state())
                    .filter(state -> !state.equals(MemberState.CREATING_REPLICA.text()))
                    .map(
                            state ->
                                    Finding.of(
                                                    POSTGRES_DOWN,
                                                    "PostgreSQL on " + name + " is not running")
                                            .about(name)
                                            .withEvidence("its state is \"" + state + "\"")
                                            .withRemedy("read the log on " + name));
        }
        if (Problems.response(s, name).isEmpty()) {
            return Optional.of(DuplicateChecks.withStreamingAddress(s, unreachable(member)));
        }
        return silentAboutItself && !cluster.isLeader(name) && !Problems.replicates(member)
                ? Optional.of(
                        Finding.of(NOT_STREAMING, name + " is not streaming")
                                .about(name)
                                .withRemedy("read PostgreSQL's log on " + name))
                : Optional.empty();
    }

    private Finding unreachable(Member member) {
        String name = member.name();
        boolean writing = stillWrites(name);
        return Finding.of(MEMBER_UNREACHABLE, "the daemon of " + name + " does not respond")
                .about(name)
                .criticalIf(writing && !s.settings().pause())
                .withEvidence(
                        "%s gets no response from %s%s"
                                .formatted(
                                        s.me().name(),
                                        member.apiUrl().orElse("it"),
                                        writing ? STILL_WRITES : ""))
                .withRemedy(
                        "check that the node and the daemon of %s are running, and that the other members can reach its restapi.connect_address"
                                .formatted(name));
    }

    private Optional<Finding> leadership(ClusterView cluster) {
        List<String> primaries = primaries();
        if (primaries.size() > 1) {
            return Optional.of(multiplePrimaries(cluster, primaries));
        }
        Failovers failovers = new Failovers(s);
        Optional<String> leader = cluster.leader();
        if (!primaries.isEmpty()
                || facts.leaderServer() == ServerState.PRIMARY
                || leader.filter(this::isServing).isPresent()) {
            return s.named() ? failovers.noCandidate() : Optional.empty();
        }
        if (leader.filter(this::keepsRenewing).isPresent()) {
            return leader.filter(this::isUnreachableForAll).map(failovers::unreachableLeader);
        }
        // The leader's member key can expire before its lease, and its silence then counts as zero.
        Duration silence = leader.map(this::silence).orElse(Duration.ZERO);
        Duration outage = previous.age(NO_PRIMARY, Optional.empty(), s.now());
        Duration waited =
                previous.whileFailoverWasPossible(
                        silence.compareTo(outage) > 0 ? silence : outage, s.now());
        return Optional.of(
                failovers.noPrimary(
                        waited, facts.dcs(), causes, leader.filter(this::isUnresponsive)));
    }

    /** The members that were seen to run a primary, sorted by name. */
    private List<String> primaries() {
        Set<String> names = new TreeSet<>();
        if (s.primary()) {
            names.add(s.me().name());
        }
        s.peers().keySet().stream().filter(this::runsAsPrimary).forEach(names::add);
        facts.unregisteredServers().keySet().stream()
                .filter(this::stillWrites)
                // After a rename, the key of the former name has this member's address.
                .filter(name -> !s.member(name).connUrl().equals(Optional.of(s.me().connUrl())))
                .forEach(names::add);
        return List.copyOf(names);
    }

    private boolean runsAsPrimary(String name) {
        return Problems.response(s, name).filter(PeerStatus::runningAsPrimary).isPresent();
    }

    /** The leader serves clients or may do so, although no member reports a running primary. */
    private boolean isServing(String leader) {
        if (leader.equals(s.me().name())) {
            return s.followsOtherSite() && s.running()
                    || s.mayTakeWrites() && (s.health().slow() || isLockedOut());
        }
        Optional<PeerStatus> response = Problems.response(s, leader);
        if (response.isPresent()) {
            return s.followsOtherSite() && response.get().running()
                    || response.get().mayWrite() && hidesItsState(leader, response.get());
        }
        return s.followsOtherSite() && facts.leaderServer() == ServerState.STANDBY;
    }

    /** Neither the daemon nor the PostgreSQL of that other member has responded in time. */
    private boolean isUnresponsive(String leader) {
        return !leader.equals(s.me().name())
                && Problems.response(s, leader).isEmpty()
                && facts.leaderServer() == ServerState.UNKNOWN;
    }

    /** A lease that outlives its ttl is being renewed. Beside a slow disk, it ends much later. */
    private boolean keepsRenewing(String leader) {
        int leases = facts.dcs().diagnosis().slowDisks().isEmpty() ? 2 : 6;
        return s.view().isPresent()
                && Problems.response(s, leader).isEmpty()
                && silence(leader).compareTo(s.lease().effectiveTtl().multipliedBy(leases)) > 0;
    }

    /** No standby streams from the leader, and none reaches its daemon. */
    private boolean isUnreachableForAll(String leader) {
        List<Member> others =
                s.cluster().members().values().stream()
                        .filter(it -> !it.name().equals(leader) && !it.name().equals(s.me().name()))
                        .toList();
        List<PeerStatus> responses =
                others.stream().flatMap(it -> Problems.response(s, it.name()).stream()).toList();
        boolean isolated = responses.isEmpty() && !others.isEmpty();
        return !isolated
                && !s.streaming()
                && others.stream()
                        .noneMatch(it -> it.replicationState().equals(Optional.of("streaming")))
                && responses.stream().allMatch(response -> cannotReach(response, leader));
    }

    private static boolean cannotReach(PeerStatus member, String leader) {
        return member.problems().stream()
                .anyMatch(it -> it.is(MEMBER_UNREACHABLE) && it.isAbout(leader));
    }

    private boolean isLockedOut() {
        return facts.server().loginError().isPresent();
    }

    /** Its daemon cannot query a PostgreSQL that runs, and reports why. */
    private static boolean hidesItsState(String leader, PeerStatus response) {
        return response.problems().stream()
                .filter(problem -> problem.isAbout(leader))
                .anyMatch(
                        problem ->
                                problem.is(AUTHENTICATION_FAILED)
                                        || problem.is(ProblemCode.PRIMARY_CANNOT_COMMIT)
                                        || problem.is(ProblemCode.POSTGRES_NOT_RESPONDING));
    }

    private Duration silence(String member) {
        return previous.age(MEMBER_UNREACHABLE, Optional.of(member), s.now());
    }

    private static Finding multiplePrimaries(ClusterView cluster, List<String> primaries) {
        return Finding.of(MULTIPLE_PRIMARIES, "split-brain: several members run as a primary")
                .critical()
                .withEvidence(
                        String.join(" and ", primaries)
                                + " are out of recovery, and "
                                + cluster.leader().orElse("no member")
                                + " holds the leader lease")
                .withRemedy(
                        "stop PostgreSQL immediately on each primary that is not the leader, and"
                                + " copy its data directory if you need its commits; if the leader logs \"not beginning a term\", stop the leader instead");
    }
}
