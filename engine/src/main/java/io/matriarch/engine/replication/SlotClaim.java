package io.matriarch.engine.replication;

/** What the daemon may do with a slot. A slot without a claim belongs to its consumer alone. */
public enum SlotClaim {
    /** It is the slot of a member, or has had an entry in {@code slots}. */
    CONFIGURED,
    /**
     * It is a logical slot of a primary, or a copy of a consumer's slot. Only a standby drops it.
     */
    REPLICATED,
    /**
     * It is a consumer's physical slot on a leader, and is neither advanced nor dropped. It becomes
     * a copy when a later leader has the slot too.
     */
    ORIGINAL
}
