package io.matriarch.engine.model;

/** What a direct connection to another member's PostgreSQL shows. */
public enum ServerState {
    /** It accepts writes. */
    PRIMARY,
    /** It is in recovery. */
    STANDBY,
    /** Its host refused the connection. */
    DOWN,
    /** It did not respond, or responded with an error. */
    UNKNOWN
}
