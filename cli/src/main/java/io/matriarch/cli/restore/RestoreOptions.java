package io.matriarch.cli.restore;

import io.matriarch.engine.restore.RestoreTarget;
import java.util.List;
import java.util.Optional;

/**
 * The command line of {@code matriarchctl restore}.
 *
 * @param relative the target was given relative to now, so it moves if the command is repeated
 * @param member the operator's choice of the restoring member
 * @param acceptsDataLoss a restore to the end goes on although it lacks commits
 */
public record RestoreOptions(
        Action action,
        Optional<RestoreTarget> target,
        boolean relative,
        Optional<String> member,
        List<String> skipped,
        boolean acceptsDataLoss) {
    /** What the operator asks for. */
    public enum Action {
        RECOVER,
        PROMOTE,
        ROLLBACK,
        DISCARD,
        FINISH,
        ABANDON,
        TEST,
        /** A test that a timer starts. It yields to every run, even to another test. */
        SCHEDULED_TEST
    }
}
