package io.matriarch.engine.decide.state;

import io.matriarch.engine.model.Member;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** What peers said about themselves, as far as it is young enough to rely on. */
public final class Answers {
    /** How long an answer of a peer is good for a verdict. */
    public static final Duration FRESH = Duration.ofSeconds(1);

    /** Where a position must have been reached, an older answer only says that it was not yet. */
    public static final Duration JUST_ASKED = Duration.ofMillis(20);

    /** The longest that an answer is awaited, and as long as one is good for. */
    private static final Duration SILENT = Duration.ofSeconds(3);

    private final Situation s;
    private final Duration again;

    /**
     * @param again who answered longer ago is asked again
     */
    public Answers(Situation situation, Duration again) {
        this.s = situation;
        this.again = again;
    }

    public Optional<PeerAnswer> fresh(Member member) {
        return Optional.ofNullable(s.peers().get(member.name()))
                .filter(answer -> answer.pending() || s.now() - answer.askedAt() <= age(answer));
    }

    /** That somebody was silent is known only when the time for an answer has run out. */
    private static long age(PeerAnswer answer) {
        return (answer.status().isPresent() ? FRESH : SILENT).toNanos();
    }

    /** A position that was reached stays reached; one that was not may be by now. */
    private boolean isOutdated(PeerAnswer answer) {
        return !answer.pending()
                && answer.status().isPresent()
                && s.now() - answer.askedAt() > again.toNanos();
    }

    /** The last direct connection to the member's PostgreSQL, unless it is too old. */
    public Optional<ServerAnswer> freshOfServer(String member) {
        return Optional.ofNullable(s.servers().get(member))
                .filter(
                        answer ->
                                answer.state().isEmpty()
                                        || s.now() - answer.askedAt() <= SILENT.toNanos());
    }

    public Set<String> missing(Set<Member> members) {
        Set<String> missing = new LinkedHashSet<>();
        for (Member member : members) {
            if (fresh(member).filter(answer -> !isOutdated(answer)).isEmpty()) {
                missing.add(member.name());
            }
        }
        return missing;
    }

    public boolean pending(Set<Member> members) {
        return members.stream().anyMatch(m -> fresh(m).filter(PeerAnswer::pending).isPresent());
    }
}
