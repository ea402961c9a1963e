package io.matriarch.engine.model;

import java.util.Objects;

/**
 * Why a member does not lead, or lets another one go first. Made where that is decided.
 *
 * @param kind for programs
 * @param words as the log has them
 * @param sentence what is so, with names and numbers
 * @param remedy what changes it, with the command if there is one; empty text if nothing does
 */
public record Reason(Kind kind, String words, String sentence, String remedy) {
    /** What a reason is about. */
    public enum Kind {
        /** The store does not answer. */
        STORE,
        /** Maintenance mode. */
        PAUSE,
        /** The member's tags keep it from leading. */
        NOFAILOVER,
        /** Something that protects data and that this member cannot keep. */
        PROTECTION,
        /** It lacks too much of what the last leader wrote. */
        LAG,
        TIMELINE,
        /** Commits did not wait for it. */
        SYNCHRONOUS,
        UNREACHABLE,
        /** Its PostgreSQL does not run. */
        STOPPED,
        /** Its last promotion failed, or its health probes are slow. */
        BACKOFF,
        /** Another member may still take writes. */
        PRIMARY,
        /** Another member has more, or is preferred. */
        SECOND,
        OTHER
    }

    public Reason {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(sentence, "sentence");
    }

    /** One that needs no more than the log says. */
    public static Reason of(String words) {
        return new Reason(Kind.OTHER, words, words, "");
    }

    /** It has a remedy, and is not just a preference for another member. */
    public boolean needsOperator() {
        return !yields() && !remedy.isEmpty();
    }

    /** The member could lead, and would if the other one were not there. */
    public boolean yields() {
        return kind == Kind.SECOND;
    }
}
