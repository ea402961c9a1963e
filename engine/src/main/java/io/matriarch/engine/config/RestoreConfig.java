package io.matriarch.engine.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The section {@code restore}: how this member reads backups.
 *
 * @param command the backup tool with its global options, or the operator's own command
 * @param name pgBackRest's stanza or Barman's server
 * @param options more arguments for the backup tool's restore command
 * @param restoreCommand replaces the backup tool's command for reading a WAL file
 * @param backupMaxAge empty if the newest backup may have any age
 * @param backupRetention how long the backup tool keeps backups; empty if that is unknown
 * @param testInterval empty if no restore tests are scheduled
 */
public record RestoreConfig(
        Tool tool,
        String command,
        Optional<String> name,
        List<String> options,
        Optional<String> restoreCommand,
        Optional<Duration> backupMaxAge,
        Optional<Duration> backupRetention,
        Optional<Duration> testInterval) {
    /** The backup tool. */
    public enum Tool {
        PGBACKREST,
        BARMAN,
        COMMAND
    }

    /** A command may contain a password. */
    @Override
    public String toString() {
        return "RestoreConfig[" + tool + "]";
    }
}
