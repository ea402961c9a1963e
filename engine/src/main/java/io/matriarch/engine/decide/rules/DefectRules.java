package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a {@link HostDefect} changes in the choice of the next leader. A member reads even its own
 * defects from the member keys, so that all members rank alike.
 */
final class DefectRules {
    private DefectRules() {}

    /**
     * The defects of this member and of each responding rival. Empty if one of them publishes none:
     * it ranks without them, so two members could wait for each other. Also empty for the holder of
     * the lease, which the operator may have chosen in spite of a defect.
     */
    static Map<String, HostDefect.Severity> severities(Situation s) {
        Stream<String> rivals =
                Ballots.electorate(s).stream()
                        .map(Member::name)
                        .filter(
                                name ->
                                        Ballots.response(s, name)
                                                .filter(status -> status.impediment().isEmpty())
                                                .isPresent());
        List<Member> keys =
                Stream.concat(Stream.of(s.me().name()), rivals)
                        .map(name -> s.cluster().members().getOrDefault(name, Member.named(name)))
                        .toList();
        return s.leading() || keys.stream().anyMatch(key -> key.defects().isEmpty())
                ? Map.of()
                : keys.stream().collect(Collectors.toMap(Member::name, HostDefect::severity));
    }

    /** A manual failover accepts a defect. */
    static Optional<Reason> refusal(Situation s, Member candidate) {
        return HostDefect.switchoverRefusal(s.cluster(), candidate)
                .filter(any -> !Handovers.acceptsLoss(s));
    }

    static Reason deferral(Situation s, String other) {
        String text =
                other
                        + " is preferred, because "
                        + HostDefect.warning(s.cluster().members().get(s.me().name()))
                                .orElseThrow();
        return new Reason(Reason.Kind.SECOND, text, text, "");
    }
}
