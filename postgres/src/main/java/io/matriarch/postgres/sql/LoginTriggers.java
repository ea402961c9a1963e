package io.matriarch.postgres.sql;

import io.matriarch.engine.model.PostgresFeature;
import java.util.List;

/** A login trigger could write, fail or wait for a lost standby when the daemon connects. */
public final class LoginTriggers {

    static final String OFF = "event_triggers=off";

    private LoginTriggers() {}

    /** Text to append to libpq's {@code options}. PostgreSQL accepts it only from a superuser. */
    public static String offOption(int major) {
        return off(major).isEmpty() ? "" : " -c " + OFF;
    }

    /** The settings that turn them off, as {@code name=value}. */
    public static List<String> off(int major) {
        return PostgresFeature.LOGIN_TRIGGERS.isIn(major) ? List.of(OFF) : List.of();
    }
}
