package io.matriarch.benchmark;

import java.util.OptionalLong;

/** What is done to a member. The key is for machines, the title for people. */
enum Fault {
    BACKEND_KILLED("backend_killed", "backend killed", OptionalLong.empty()),
    SWITCHOVER("switchover", "switchover to a candidate", OptionalLong.of(800)),
    POSTMASTER_KILLED("postmaster_killed", "postmaster killed", OptionalLong.of(1000)),
    DAEMON_STOPPED("daemon_stopped", "SIGTERM to the daemon", OptionalLong.empty()),
    DCS_OUTAGE("dcs_outage", "DCS unreachable for 12 s", OptionalLong.empty()),
    NODE_LOST("node_lost", "node lost", OptionalLong.empty()),
    STORE_BACK("store_back", "DCS killed and restarted", OptionalLong.of(500)),
    STORE_THAWED("store_thawed", "DCS frozen and resumed", OptionalLong.of(500)),
    STANDBY_KILLED("standby_killed", "synchronous standby killed", OptionalLong.of(500)),
    STANDBY_FROZEN("standby_frozen", "synchronous standby frozen", OptionalLong.of(6000));

    private final String key;
    private final String title;
    private final OptionalLong markMillis;

    Fault(String key, String title, OptionalLong markMillis) {
        this.key = key;
        this.title = title;
        this.markMillis = markMillis;
    }

    String key() {
        return key;
    }

    String title() {
        return title;
    }

    /** It strikes the standby that commits wait for, not the primary. */
    boolean ofStandby() {
        return this == STANDBY_KILLED || this == STANDBY_FROZEN;
    }

    /** It strikes the store, and no member. */
    boolean ofStore() {
        return this == STORE_BACK || this == STORE_THAWED;
    }

    /** The primary needs crash recovery while its daemon runs, so it may hand over. */
    boolean causesCrashRecovery() {
        return this == BACKEND_KILLED || this == POSTMASTER_KILLED || this == DCS_OUTAGE;
    }

    /** A round of it waits for a lease to run out. */
    boolean takesLong() {
        return this == NODE_LOST || ofStore();
    }

    /** What the median outage of Matriarch must not exceed; empty if only the peer is the mark. */
    OptionalLong markMillis() {
        return markMillis;
    }
}
