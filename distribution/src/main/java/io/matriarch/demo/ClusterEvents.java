package io.matriarch.demo;

import io.matriarch.lab.ClusterPicture;
import io.matriarch.lab.ClusterPicture.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares each cluster state with the previous one, and describes each change in one line. */
final class ClusterEvents {
    private ClusterPicture previous = ClusterPicture.NOTHING;
    private Optional<String> leader = Optional.empty();
    private int timeline;

    /** Describes only a change of the leader. */
    List<String> leaderChange(ClusterPicture current) {
        if (isStale(current)) {
            return List.of();
        }
        previous = current;
        leaseHolder(current).flatMap(ClusterEvents::timeline).ifPresent(t -> timeline = t);
        if (current.leader().isEmpty() || current.leader().equals(leader)) {
            return List.of();
        }
        String change = leader.isEmpty() ? " is the leader" : " is the new leader";
        leader = current.leader();
        return List.of(leader.orElseThrow() + change);
    }

    /** Also describes changes of each member's role and state. Lag is not an event. */
    List<String> allChanges(ClusterPicture current) {
        if (isStale(current)) {
            return List.of();
        }
        ClusterPicture before = previous;
        List<String> newLeader = leaderChange(current);
        if (current.rows().isEmpty()) {
            return before.rows().isEmpty() ? List.of() : List.of("No member reports its state");
        }
        List<String> events = new ArrayList<>(newLeader);
        for (Row row : current.rows()) {
            boolean described = row.leads() && !newLeader.isEmpty();
            if (!described && !status(before, row.name()).equals(status(current, row.name()))) {
                events.add(row.name() + " is now " + status(row));
            }
        }
        for (Row row : before.rows()) {
            if (status(current, row.name()).isEmpty()) {
                events.add(row.name() + " has left the cluster");
            }
        }
        return events;
    }

    /** A former leader that was frozen or cut off reports its old term until it reads the DCS. */
    private boolean isStale(ClusterPicture current) {
        return leaseHolder(current)
                .filter(row -> !leader.equals(Optional.of(row.name())))
                .flatMap(ClusterEvents::timeline)
                .filter(reported -> reported < timeline)
                .isPresent();
    }

    private static Optional<Row> leaseHolder(ClusterPicture picture) {
        return picture.rows().stream().filter(row -> row.role().equals("leader")).findFirst();
    }

    private static Optional<Integer> timeline(Row row) {
        return Optional.of(row.timeline()).filter(text -> !text.isEmpty()).map(Integer::valueOf);
    }

    private static Optional<String> status(ClusterPicture picture, String member) {
        return picture.rows().stream()
                .filter(row -> row.name().equals(member))
                .map(ClusterEvents::status)
                .findFirst();
    }

    private static String status(Row row) {
        return row.roleTitle() + ", " + row.state();
    }
}
