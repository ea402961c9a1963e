package io.matriarch.engine.decide;

import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Role;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Who else there is, and what has to be known of them before a lease is thought of. */
final class Others {
    /** The threat that is certain. */
    static final String WRITES = "is running as a primary";

    private final Situation s;
    private final Answers answers;

    Others(Situation situation) {
        this.s = situation;
        this.answers = new Answers(situation, Answers.FRESH);
    }

    /** Everybody who may know better: also members whose keys vanished with the lease. */
    Collection<Member> all() {
        Set<String> names = new TreeSet<>(s.cluster().members().keySet());
        s.oldView().ifPresent(old -> names.addAll(old.members().keySet()));
        names.addAll(Failsafe.members(s).keySet());
        return names.stream().map(s::member).collect(Collectors.toCollection(ArrayList::new));
    }

    /**
     * Has any other member data of this cluster? A record in the store tells; who has none there is
     * asked.
     */
    Race.Verdict anybodyHasData() {
        boolean published =
                s.cluster().members().values().stream()
                        .filter(m -> !m.name().equals(s.me().name()))
                        .anyMatch(m -> m.role().filter(r -> r != Role.UNINITIALIZED).isPresent());
        if (published) {
            return new Race.Verdict.Yes();
        }
        Set<Member> others = new LinkedHashSet<>(all());
        others.removeIf(m -> m.name().equals(s.me().name()) || m.apiUrl().isEmpty());
        boolean answered =
                others.stream()
                        .flatMap(m -> answers.fresh(m).flatMap(PeerAnswer::status).stream())
                        .anyMatch(PeerStatus::running);
        if (answered) {
            return new Race.Verdict.Yes();
        }
        Set<String> missing = answers.missing(others);
        return missing.isEmpty() && !answers.pending(others)
                ? Race.Verdict.No.because("no other member has data")
                : new Race.Verdict.Ask(missing);
    }

    /**
     * Why that member may still take writes; empty text if it does not. Empty while it is asked.
     */
    Optional<String> threat(String name) {
        Set<Member> asked = Set.of(s.member(name));
        if (answers.pending(asked) || !answers.missing(asked).isEmpty()) {
            return Optional.empty();
        }
        Optional<PeerStatus> status = answers.fresh(s.member(name)).flatMap(PeerAnswer::status);
        if (status.isEmpty()) {
            return Optional.of("does not respond");
        }
        return Optional.of(status.get().runningAsPrimary() ? WRITES : "");
    }
}
