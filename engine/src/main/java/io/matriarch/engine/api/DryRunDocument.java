package io.matriarch.engine.api;

import io.matriarch.engine.model.Rehearsal;
import java.util.List;
import java.util.OptionalLong;

/**
 * The response to the dry run of a switchover or failover.
 *
 * @param what what would be done, or why it would be refused
 * @param loss the possible data loss, as a sentence
 */
public record DryRunDocument(
        @Required boolean possible,
        String what,
        String loss,
        OptionalLong bytesAtRisk,
        List<CandidateStatus> members) {
    public static DryRunDocument of(Rehearsal run) {
        List<CandidateStatus> members = run.prospects().stream().map(CandidateStatus::of).toList();
        return new DryRunDocument(
                run.possible(), run.sentence(), run.loss(), run.atRisk(), members);
    }
}
