package io.matriarch.cli.view;

import io.matriarch.engine.api.ClusterMember;
import io.matriarch.engine.model.Tags;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The members as a tree: the leader on top, below each member those that stream from it. A member
 * whose source is itself, unknown, or below the member again hangs under the leader, so that every
 * member is shown exactly once whatever the tags say.
 */
final class Topology {
    private final Map<String, ClusterMember> byName = new LinkedHashMap<>();
    private final Optional<String> leader;
    private final List<Node> nodes = new ArrayList<>();

    /** A member, and its name as it is printed. */
    record Node(ClusterMember member, String label) {}

    private Topology(List<ClusterMember> members) {
        members.forEach(member -> byName.put(name(member), member));
        leader = members.stream().filter(ClusterMember::isLeader).map(Topology::name).findFirst();
    }

    /** The members in the order of the tree, each with its indented name. */
    static List<Node> of(List<ClusterMember> members) {
        Topology topology = new Topology(members);
        topology.leader.ifPresent(
                name -> topology.nodes.add(new Node(topology.byName.get(name), name)));
        topology.addBelow(topology.leader, 0);
        return topology.nodes;
    }

    private void addBelow(Optional<String> parent, int depth) {
        for (ClusterMember member : byName.values()) {
            String name = name(member);
            if (leader.filter(name::equals).isPresent() || !parentOf(name).equals(parent)) {
                continue;
            }
            nodes.add(new Node(member, "  ".repeat(depth) + "+ " + name));
            if (leader.isPresent()) {
                addBelow(Optional.of(name), depth + 1);
            }
        }
    }

    private Optional<String> parentOf(String name) {
        if (leader.isEmpty()) {
            return Optional.empty();
        }
        return endsAtLeader(name) ? source(name).or(() -> leader) : leader;
    }

    /** Whether following the sources from here leads out of the replicas, not round in a circle. */
    private boolean endsAtLeader(String name) {
        Optional<String> next = source(name);
        for (int steps = 0; next.isPresent(); steps++) {
            if (steps > byName.size()) {
                return false;
            }
            next = source(next.get());
        }
        return true;
    }

    /** The replica that the member's tag names. */
    private Optional<String> source(String name) {
        Tags tags = byName.get(name).key().tags();
        return tags.replicatefrom()
                .filter(byName::containsKey)
                .filter(source -> leader.filter(source::equals).isEmpty());
    }

    private static String name(ClusterMember member) {
        return member.key().name();
    }
}
