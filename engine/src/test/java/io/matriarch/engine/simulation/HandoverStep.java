package io.matriarch.engine.simulation;

/** How far a member has come in a crash handover, for the {@code when} triggers of scenarios. */
enum HandoverStep {
    /** The leader has begun to end the processes of its server. */
    ENDING_RECOVERY,
    /** The leader has found the end of its WAL. */
    AT_END_OF_WAL,
    /** The leader has sent its offer. */
    OFFERING_WAL,
    /** The successor has begun to fetch the WAL. */
    FETCHING_WAL,
    /** The successor has the WAL, and has not responded yet. */
    HOLDING_WAL,
    /** The leader has received the successor's confirmation. */
    CONFIRMED,
    /** The DCS has applied the release, and the leader has not received the response yet. */
    RELEASED
}
