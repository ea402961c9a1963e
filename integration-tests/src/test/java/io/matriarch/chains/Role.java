package io.matriarch.chains;

/** A member, by its part in the chain so far. So a chain fits a cluster with any primary. */
enum Role {
    /** The member that was the primary last, even if it is down now. */
    PRIMARY,
    /** Its predecessor. Before the first promotion, a synchronous standby if there is one. */
    FORMER,
    /** The remaining member. */
    THIRD
}
