package io.matriarch.chains;

/** Chains that release 0.4.0 fails. */
enum FixedChain {
    /**
     * A crashed primary that rejoins as a standby does not advance its minimum recovery point. So
     * {@code pg_rewind} misses the pages that it has changed after its last restartpoint.
     */
    REWIND_AFTER_HANDOVER(FixedChain.HANDOVER + "," + FixedChain.REWIND_OF_THE_FORMER_PRIMARY),

    /**
     * The third member restores the history file of a timeline that it has not reached. After its
     * promotion, its own history runs backwards, and its partial segment has a name that the
     * archive has already.
     */
    TWO_PROMOTIONS(
            "backlog,stall=third,pause=1,crash-postmaster=primary,stop=former,pause=5,"
                    + "power-loss=primary,failover=third"),

    /** The same without a handover. */
    TWO_POWER_LOSSES(
            "stall=third,pause=1,power-loss=primary,pause=5,power-loss=primary,failover=third");

    /** A leader on a busy machine recovers in place if a member does not respond within 2 s. */
    static final int ATTEMPTS = 3;

    static final String HANDOVER = "backlog,crash-postmaster=primary,catch-up";

    static final String REWIND_OF_THE_FORMER_PRIMARY =
            "stall=third,pause=1,checkpoint,pause=2,stop=former,repository-away,failover=third";

    private final String events;

    FixedChain(String events) {
        this.events = events;
    }

    Chain chain() {
        return new Chain(Keywords.of(this), Mode.ASYNCHRONOUS, Chain.events(events));
    }
}
