package io.matriarch.cli.apply;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the running cluster reports.
 *
 * @param responding the members whose REST API responds
 * @param voters whether each voter of embedded Raft is healthy, by its address
 * @param faults the members that are unhealthy, and the rejected logins and settings
 * @param outage why the cluster has no leader that responds, or no quorum
 */
record ClusterFacts(
        Optional<ClusterView> view,
        Set<String> responding,
        Map<String, Boolean> voters,
        List<String> faults,
        Optional<String> outage) {
    static ClusterFacts unavailable(String reason) {
        return new ClusterFacts(
                Optional.empty(), Set.of(), Map.of(), List.of(), Optional.of(reason));
    }

    List<Member> members() {
        return view.map(ClusterView::leaderFirst).orElse(List.of());
    }

    boolean isUp(Identity node) {
        return node.isWitness()
                ? voters.getOrDefault(node.raft(), false)
                : responding.contains(node.name()) && members().stream().anyMatch(node::is);
    }
}
