package io.matriarch.engine.model;

/** What a direct connection to another member's PostgreSQL shows. */
public enum ServerState {
    /** It accepts writes. */
    PRIMARY,
    /** It is in recovery. */
    STANDBY,
    /** Its host refused the connection. */
    DOWN,
    /** It did not respond, responded with an error, or is the primary of another cluster. */
    UNKNOWN
}
