package io.matriarch.postgres.sql;

import io.matriarch.engine.model.PostgresFeature;
import java.util.List;

/** A login trigger could write, fail or wait for a lost standby when the daemon connects. */
public final class LoginTriggers {

    private LoginTriggers() {}

    /** The settings that turn them off, as {@code name=value}. */
    public static List<String> off(int major) {
        return PostgresFeature.LOGIN_TRIGGERS.isIn(major)
                ? List.of("event_triggers=off")
                : List.of();
    }
}
