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
        if (switchover && rejections.stream().anyMatch(LoginRejection::stopsReplication)) {
            String text =
                    "the request would be accepted, but replication would stop: "
                            + LoginRejection.text(rejections);
            return new Rehearsal(false, text, atRisk, loss, prospects);
        }
        return withWarnings(rejections.stream().map(LoginRejection::text).toList());
    }

    /** Adds what would not prevent the request, unless it is refused anyway. */
    public Rehearsal withWarnings(List<String> warnings) {
        return warnings.isEmpty() || !possible
                ? this
                : new Rehearsal(
                        true,
                        sentence + ". Warning: " + String.join("; ", warnings),
                        atRisk,
                        loss,
                        prospects);
    }
}
