package io.matriarch.cli.apply;

import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.RemovedMembers;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.plugin.RaftAdministration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The steps that add and remove members and Raft voters. */
final class MembershipSteps {
    private MembershipSteps() {}

    record AddVoter(String raftAddress) implements Step {
        @Override
        public String title() {
            return "add the Raft voter " + raftAddress;
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            changeVoters(runner, raft -> raft.add(raftAddress));
        }
    }

    record RemoveVoter(String raftAddress) implements Step {
        @Override
        public String title() {
            return "remove the Raft voter " + raftAddress;
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            checkMayLeave(
                    runner,
                    runner.facts().known().stream()
                            .filter(node -> node.raft().equals(raftAddress)));
            changeVoters(runner, raft -> raft.remove(raftAddress));
        }
    }

    record SwitchOver(Identity leader) implements Step {
        @Override
        public String title() {
            return "switch over from %s; writes fail during the switchover, which empties unlogged tables"
                    .formatted(leader.name());
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.checkNoMaintenance();
            Map<String, Object> request = Map.of("leader", leader.name());
            // Only the dry run is repeated, because each attempt can interrupt writes.
            ClusterView ready =
                    runner.await(
                            view ->
                                    view.isLeader(leader.name())
                                            ? runner.toAnyMember("POST", "/explain", request, view)
                                            : Optional.empty());
            Optional<String> failure =
                    ready.isLeader(leader.name())
                            ? runner.toAnyMember("POST", "/switchover", request, ready)
                            : Optional.empty();
            if (failure.isPresent()) {
                throw new StepFailure("could not switch over: " + failure.get());
            }
        }
    }

    record CheckNotLeader(Identity node) implements Step {
        @Override
        public String title() {
            return "check that %s is not the leader".formatted(node.name());
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            checkMayLeave(runner, Stream.of(node));
        }
    }

    record Retire(HostFacts host) implements Step {
        @Override
        public String title() {
            return "stop and disable the daemon on %s, and delete its key and passwords; its data is kept"
                    .formatted(host.address());
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            checkMayLeave(runner, Stream.of(host.identity()));
            runner.ssh()
                    .call(
                            host.address(),
                            new MemberRequest.Retire(
                                    host.config().listing(),
                                    host.config().get("postgresql.pgpass")));
        }
    }

    record RecordRemovals() implements Step {
        @Override
        public String title() {
            return "update removed_members in the dynamic configuration";
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.await(view -> recordRemovals(runner, view));
            runner.await(view -> unexpiredMemberKey(runner.facts(), view));
        }
    }

    private static void checkMayLeave(StepRunner runner, Stream<Identity> nodes)
            throws InterruptedException {
        for (Identity node : nodes.toList()) {
            if (node.leads(runner.checkNoMaintenance())
                    && !runner.facts().leaderHasLostItsAddress()) {
                throw new StepFailure(
                        node.name() + " has become the leader since the plan was made");
            }
        }
    }

    /** Retries, because a daemon opens its Raft port only some time after it has started. */
    private static void changeVoters(StepRunner runner, Consumer<RaftAdministration> change)
            throws InterruptedException {
        runner.await(
                view -> {
                    try {
                        change.accept(runner.client().raft());
                        return Optional.empty();
                    } catch (RaftAdministration.NotDone e) {
                        return Optional.of(e.getMessage());
                    }
                });
    }

    private static Optional<String> recordRemovals(StepRunner runner, ClusterView view) {
        Optional<Term> term = view.leaderMember().flatMap(Member::term);
        if (term.isEmpty()) {
            return Optional.of("the cluster has no leader");
        }
        Set<String> removed = new HashSet<>(term.get().members().keySet());
        runner.facts().files().cluster().members().forEach(member -> removed.remove(member.name()));
        List<String> entries = new RemovedMembers(List.of()).with(removed, term.get());
        return runner.toAnyMember("PATCH", "/config", Map.of(RemovedMembers.KEY, entries), view);
    }

    /** A daemon that has left Raft cannot delete its member key, and would be listed as down. */
    static Optional<String> unexpiredMemberKey(Facts facts, ClusterView view) {
        return facts.leaving().stream()
                .map(host -> host.identity().name())
                .filter(view.members()::containsKey)
                .filter(name -> facts.nodes().stream().noneMatch(node -> node.name().equals(name)))
                .findFirst()
                .map("the member key of %s has not expired yet"::formatted);
    }
}
