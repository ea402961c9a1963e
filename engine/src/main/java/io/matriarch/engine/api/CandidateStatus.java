package io.matriarch.engine.api;

import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.model.Reason;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Whether a member could take over, in an explanation or a dry run. The three lists have one item
 * for each reason why it would not.
 *
 * @param first it is among those that would take over
 */
public record CandidateStatus(
        String name,
        boolean eligible,
        boolean first,
        OptionalLong missingBytes,
        long timeline,
        List<String> reasons,
        List<String> remedies,
        List<String> kinds,
        Optional<String> warning) {
    static CandidateStatus of(Explanation.Prospect member) {
        List<Reason> reasons = member.reasons();
        return new CandidateStatus(
                member.name(),
                member.eligible(),
                member.first(),
                member.missing(),
                member.timeline(),
                reasons.stream().map(Reason::sentence).toList(),
                reasons.stream().map(Reason::remedy).toList(),
                reasons.stream().map(it -> it.kind().name().toLowerCase(Locale.ROOT)).toList(),
                member.warning().map(it -> it.sentence() + "; " + it.remedy()));
    }
}
