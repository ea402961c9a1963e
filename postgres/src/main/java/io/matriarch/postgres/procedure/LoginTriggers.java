package io.matriarch.postgres.procedure;

import java.util.List;

/** A login trigger would write to the database when a procedure connects. */
public final class LoginTriggers {
    /**
     * Login triggers, and the parameter that disables all event triggers, came with this version.
     */
    private static final int SINCE = 17;

    private LoginTriggers() {}

    /** The settings that turn them off, as {@code name=value}. */
    public static List<String> off(int major) {
        return major >= SINCE ? List.of("event_triggers=off") : List.of();
    }
}
