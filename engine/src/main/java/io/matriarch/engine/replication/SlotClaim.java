package io.matriarch.engine.replication;

/**
 * Why the daemon may drop a slot that is no longer wanted. A slot without a claim belongs to its
 * consumer alone.
 */
public enum SlotClaim {
    /** It is the slot of a member, or has had an entry in {@code slots}. */
    CONFIGURED,
    /** It is a logical slot of a primary, or a copy of one. Only a standby drops it. */
    REPLICATED
}
