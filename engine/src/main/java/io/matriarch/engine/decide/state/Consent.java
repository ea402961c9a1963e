package io.matriarch.engine.decide.state;

import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * What the members that could take its lease have told a leader that asked whether it may go on
 * without the store.
 *
 * @param askedSince for how long nobody has said yes, while not all have: monotonic nanoseconds
 * @param agreedAt before that moment none of the questions was asked to which each said yes last
 * @param objection who does not agree, and why; empty text if nobody is known to
 * @param heardAt when the last yes arrived: whoever gave it takes no lease for a while
 */
public record Consent(
        OptionalLong askedSince, OptionalLong agreedAt, String objection, OptionalLong heardAt) {
    /** Nobody was asked. */
    public static final Consent NONE = new Consent(OptionalLong.empty(), OptionalLong.empty(), "");

    /**
     * Whoever agrees takes no lease for so long at least. It may know of another ttl than the
     * leader, which the store no longer tells anything; a member of the peer has none below this.
     */
    public static final Duration LASTS = Duration.ofSeconds(20);

    /** A member's clock may run faster than that of the leader, which counts the time as well. */
    private static final Duration DRIFT = Duration.ofSeconds(1);

    public Consent {
        Objects.requireNonNull(objection, "objection");
    }

    /** Nobody is known to be bound by it. */
    public Consent(OptionalLong askedSince, OptionalLong agreedAt, String objection) {
        this(askedSince, agreedAt, objection, OptionalLong.empty());
    }

    /** For how long a member that agrees takes no lease. */
    public static Duration binds(Duration ttl) {
        return (ttl.compareTo(LASTS) < 0 ? LASTS : ttl).plus(DRIFT);
    }

    /**
     * While not all have said yes, what all had agreed to stands until its end. Whoever was not
     * asked then is named by a write that renews the lease as well, which outlasts it: so nobody
     * can take over meanwhile.
     */
    public Consent after(Consent before) {
        return agreedAt.isPresent()
                ? this
                : new Consent(askedSince, before.agreedAt, objection, heardAt);
    }

    /** All that is left of it when the store answers again. */
    public Consent settled() {
        return new Consent(OptionalLong.empty(), agreedAt, "", heardAt);
    }
}
