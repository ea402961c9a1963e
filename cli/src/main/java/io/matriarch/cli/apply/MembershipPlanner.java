package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.RemovedMembers;
import io.matriarch.engine.rest.ClusterSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans how nodes join and leave, one at a time. Nodes that are down leave first, because they
 * count toward the Raft majority. A running node leaves after the new ones have joined, unless one
 * needs its name or its host. The leader leaves last. Pure.
 */
final class MembershipPlanner {
    private final Facts facts;
    private final ApplyPlan plan;
    private final ClusterView view;
    private final List<Node> joined = new ArrayList<>();
    private final List<Node> joining = new ArrayList<>();
    private final List<Identity> leaving = new ArrayList<>();

    MembershipPlanner(Facts facts, ApplyPlan plan) {
        this.facts = facts;
        this.plan = plan;
        this.view = facts.cluster().view().orElseThrow();
        facts.nodes().forEach(node -> (node.stays() ? joined : joining).add(node));
        // A voter that has lost its disk is down until it has joined again.
        joining.sort(Comparator.comparing(node -> !isVoter(node.identity())));
        facts.leaving().stream().map(HostFacts::identity).distinct().forEach(leaving::add);
        leaving.sort(Comparator.comparing(node -> node.leads(view)));
    }

    void addSteps() {
        refuseWhatCannotBeStopped();
        if (joined.isEmpty()) {
            plan.refuse(
                    "no node would keep its name and addresses; change some of them, and the others in a second run");
        }
        if (!joining.isEmpty() || !leaving.isEmpty() || !facts.lostVoters().isEmpty()) {
            plan.warn(
                    "the members change, so update what lists them: connection strings, load balancers, monitoring and a backup tool of your own");
        }
        facts.lostVoters().forEach(address -> plan.add(new MembershipSteps.RemoveVoter(address)));
        for (Identity node : leaving.stream().filter(it -> !facts.cluster().isUp(it)).toList()) {
            if (node.leads(view)) {
                plan.warn(
                        "the leader %s has lost its address, so it is stopped without a switchover; a failover can lose asynchronous commits",
                        node.name());
            } else if (view.isInService(node.name()) && node.is(view.members().get(node.name()))) {
                checkRemainingMembers(node);
            }
            leave(node);
        }
        joined.stream().filter(node -> !isVoter(node.identity())).forEach(this::addVoter);
        joinWhereFree();
        for (Identity node : List.copyOf(leaving)) {
            plan.addFor(Step.Wait::new, joined, any -> true);
            checkRemainingMembers(node);
            if (node.leads(view)) {
                switchOver(node);
            }
            leave(node);
            joinWhereFree();
        }
        Set<String> members =
                facts.files().cluster().members().stream()
                        .map(ClusterNode::name)
                        .collect(Collectors.toSet());
        RemovedMembers removed = RemovedMembers.of(ClusterSettings.of(view));
        view.leaderMember()
                .flatMap(Member::term)
                .filter(
                        term ->
                                term.members().keySet().stream()
                                        .anyMatch(
                                                name ->
                                                        members.contains(name)
                                                                == removed.covers(
                                                                        name, term.idOf(name))))
                .ifPresent(term -> plan.add(new MembershipSteps.RecordRemovals()));
    }

    private void refuseWhatCannotBeStopped() {
        List<Identity> known = facts.known();
        Set<String> running = new HashSet<>();
        facts.lostVoters().stream()
                .filter(facts.cluster().voters()::get)
                .forEach(address -> running.add(Identity.host(address)));
        facts.cluster().members().stream()
                .filter(
                        member ->
                                facts.cluster().responding().contains(member.name())
                                        && known.stream().noneMatch(node -> node.is(member)))
                .forEach(member -> running.add(Identity.host(member.apiUrl().orElseThrow())));
        facts.hosts()
                .forEach(
                        host -> {
                            if (running.contains(host.address())) {
                                plan.refuse(
                                        "%s runs a node that is not in cluster.yml, and apply cannot stop it; stop it yourself, or add it. %s",
                                        host.address(), host.get(Fact.UNREACHABLE));
                            } else if (host.has(Fact.UNREACHABLE)) {
                                plan.warn(
                                        "the former host %s is unreachable; if it comes back, disable its daemon",
                                        host.address());
                            }
                        });
    }

    private void checkRemainingMembers(Identity node) {
        long members =
                Stream.concat(joined.stream().map(Node::identity), leaving.stream())
                        .filter(it -> !it.isWitness() && !it.equals(node))
                        .count();
        if (node.isWitness() || members > 1) {
            return;
        }
        if (facts.isStrict()) {
            plan.refuse(
                    "commits would wait without %s, because synchronous_mode_strict is on; add another member first, or %s",
                    node.name(), StrictMode.TURN_OFF);
        }
        plan.warn("without %s, the primary has no standby", node.name());
    }

    private void switchOver(Identity leader) {
        if (joined.stream().noneMatch(Node::canLead)) {
            plan.refuse(
                    "no member could take over from the leader %s; add one first", leader.name());
        }
        if (facts.needsNewPasswords()) {
            plan.refuse(
                    "the leader %s leaves, so it gets no new passwords; switch over first",
                    leader.name());
        }
        plan.add(new MembershipSteps.SwitchOver(leader));
        plan.addFor(Step.Wait::new, joined, any -> true);
    }

    /** A host with two addresses appears twice, and so does a copy of a virtual machine. */
    private void leave(Identity node) {
        if (isVoter(node)) {
            plan.add(new MembershipSteps.RemoveVoter(node.raft()));
        }
        facts.leaving().stream()
                .filter(host -> host.identity().equals(node))
                .forEach(
                        host -> {
                            int first = plan.steps.size();
                            facts.sections().forEach(it -> it.beforeRetiring(host, plan));
                            // The removal of a voter has the same check.
                            if (plan.steps.size() > first && !isVoter(node)) {
                                plan.steps.add(first, new MembershipSteps.CheckNotLeader(node));
                            }
                            plan.add(new MembershipSteps.Retire(host));
                        });
        leaving.remove(node);
    }

    private void joinWhereFree() {
        for (Node node : List.copyOf(joining)) {
            if (leaving.stream()
                    .noneMatch(
                            old ->
                                    old.name().equals(node.name())
                                            || old.equals(node.host().identity()))) {
                plan.add(new Step.Install(List.of(node)));
                plan.add(new Step.Start(List.of(node)));
                addVoter(node);
                joining.remove(node);
                joined.add(node);
            }
        }
    }

    private void addVoter(Node node) {
        if (facts.files().cluster().usesRaft()) {
            plan.add(new MembershipSteps.AddVoter(node.identity().raft()));
        }
    }

    private boolean isVoter(Identity node) {
        return facts.cluster().voters().containsKey(node.raft());
    }
}
