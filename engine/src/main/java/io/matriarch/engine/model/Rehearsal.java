package io.matriarch.engine.model;

import java.util.List;
import java.util.OptionalLong;

/**
 * What would come of a switchover or failover.
 *
 * @param possible whether it would be begun, and the other members could follow
 * @param sentence what would be done, or why not
 * @param atRisk bytes of WAL that may be lost by it; absent if not known
 * @param loss the same for people; one sentence
 * @param prospects of the members that may take over
 */
public record Rehearsal(
        boolean possible,
        String sentence,
        OptionalLong atRisk,
        String loss,
        List<Explanation.Prospect> prospects) {
    public Rehearsal {
        prospects = List.copyOf(prospects);
    }

    /** The members that would take over. */
    public List<String> successors() {
        return prospects.stream()
                .filter(Explanation.Prospect::first)
                .map(Explanation.Prospect::name)
                .toList();
    }

    /**
     * Adds the logins that the successors reject. A switchover that would end replication does not
     * count as possible. A failover does, because it may be the only way to get a primary.
     */
    public Rehearsal with(List<LoginRejection> rejections, boolean switchover) {
        if (rejections.isEmpty()) {
            return this;
        }
        String errors = LoginRejection.text(rejections);
        boolean harmful =
                switchover && rejections.stream().anyMatch(LoginRejection::stopsReplication);
        String text =
                harmful
                        ? "the request would be accepted, but replication would stop: " + errors
                        : sentence + ". Warning: " + errors;
        return new Rehearsal(possible && !harmful, text, atRisk, loss, prospects);
    }
}
