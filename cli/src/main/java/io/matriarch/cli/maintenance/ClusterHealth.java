package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Tags;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** The status of all members at one moment, and whether one of them can be taken down. */
public record ClusterHealth(ClusterView view, Map<String, MemberStatus> statuses) {
    public static ClusterHealth of(MemberApi api, ClusterView view) {
        List<Member> members = List.copyOf(view.members().values());
        List<MemberStatus> responses = AtOnce.ask(members, member -> MemberStatus.of(api, member));
        Map<String, MemberStatus> statuses = new TreeMap<>();
        for (int i = 0; i < members.size(); i++) {
            statuses.put(members.get(i).name(), responses.get(i));
        }
        return new ClusterHealth(view, statuses);
    }

    MemberStatus status(String name) {
        return statuses.get(name);
    }

    /**
     * One sentence for each member that is not healthy, and one if there is no leader.
     *
     * @param expected members that must exist, in addition to those in the DCS
     */
    public List<String> problems(Collection<String> expected) {
        List<String> problems = new ArrayList<>();
        if (view.isUnlocked()) {
            problems.add("the cluster has no leader");
        }
        TreeSet<String> names = new TreeSet<>(expected);
        names.addAll(statuses.keySet());
        names.forEach(name -> problem(name).ifPresent(problems::add));
        return problems;
    }

    /** The parameters for which any member needs a restart. */
    public List<String> pendingParameters() {
        return statuses.values().stream().flatMap(it -> it.pendingParameters().stream()).toList();
    }

    public boolean responds(String name) {
        return statuses.containsKey(name) && status(name).failure().isEmpty();
    }

    /** Why the member is not healthy. */
    public Optional<String> problem(String name) {
        MemberStatus status = statuses.get(name);
        if (status == null) {
            return Optional.of(name + " is missing from the DCS");
        }
        if (status.failure().isPresent()) {
            return Optional.of(name + " does not respond: " + status.failure().get());
        }
        if (!status.state().equals("running")) {
            return Optional.of(name + " is not running (state: " + status.state() + ")");
        }
        return mustKeepUp(name) && !status.document().isStreaming()
                ? Optional.of(name + " is not streaming")
                : Optional.empty();
    }

    /** Names a replica that has not replayed this position yet. */
    Optional<String> behind(long position) {
        return statuses.keySet().stream()
                .filter(name -> mustKeepUp(name) && status(name).position() < position)
                .findFirst()
                .map(
                        name ->
                                "%s must still replay %d bytes of WAL"
                                        .formatted(name, position - status(name).position()));
    }

    /**
     * A replica that restores from an archive, or one that serves neither failovers nor clients,
     * may lag on purpose. A delayed replica does not even stream for a while after its start.
     */
    private boolean mustKeepUp(String name) {
        Tags tags = view.members().get(name).tags();
        return !view.isLeader(name)
                && !tags.nostream()
                && !(tags.nofailover() && tags.noloadbalance());
    }
}
