package io.matriarch.engine.model;

import java.util.Arrays;
import java.util.Locale;

/** What a member can do in a major upgrade, and then in its rollback. */
public enum UpgradeStep {
    PREPARE,
    PAUSE_POOLERS,
    STOP_LEADER,
    STOP_STANDBY,
    CONVERT,
    START,
    LINK,
    RELEASE,
    VERIFY,
    ANALYZE,
    FINISH,
    GIVE_UP_ROLLBACK,
    RESUME_POOLERS,
    TRY_OLD_VERSION,
    REVERT,
    RESTORE,
    REJOIN;

    /** As in {@code POST /upgrade}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static UpgradeStep parse(String text) {
        return Arrays.stream(values())
                .filter(step -> step.text().equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown step \"" + text + "\""));
    }

    public boolean isCancelledByRollback() {
        return compareTo(FINISH) < 0;
    }
}
