package io.matriarch.postgres.conf;

import io.matriarch.engine.config.PostgresConfig;
import java.util.Optional;
import java.util.stream.Stream;

/** The operator's {@code restore_command}, and the form in which a standby gets it. */
public final class RestoreCommand {
    static final String SETTING = "restore_command";

    /**
     * The operator's text follows in the same shell, so it needs no quoting and keeps its exit
     * status. The prefix depends on no state, because PostgreSQL 12 and 13 cannot reload the
     * parameter.
     */
    private static final String NO_HISTORY_FILES = "case %f in *.history) exit 1;; esac; ";

    /** While this file exists, a standby reads no WAL archive. Base backups skip such a name. */
    public static final String PAUSE_FILE = "pgsql_tmp.matriarch_no_archive";

    private static final String STANDBY_PREFIX =
            "test -e " + PAUSE_FILE + " && exit 1; " + NO_HISTORY_FILES;

    private RestoreCommand() {}

    /** The configured command. If it was copied from a standby, the prefix is removed. */
    public static Optional<String> of(PostgresConfig config) {
        return Optional.ofNullable(config.recoveryConf().get(SETTING))
                .map(RestoreCommand::withoutPrefix)
                .filter(command -> !command.isBlank());
    }

    /** The operator's part of a command that may come from a standby's configuration. */
    public static String withoutPrefix(String command) {
        return Stream.of(STANDBY_PREFIX, NO_HISTORY_FILES)
                .filter(command::startsWith)
                .findFirst()
                .map(prefix -> command.substring(prefix.length()))
                .orElse(command);
    }

    /**
     * The configured command, if the daemon must fetch history files in place of PostgreSQL. A
     * standby cluster is exempt, because all its timelines come from another cluster.
     */
    public static Optional<String> restricted(PostgresConfig config) {
        return of(config).filter(command -> config.site().isEmpty());
    }

    /** Recovery with this command finds only the timelines in pg_wal, and obeys the pause file. */
    static String forStandby(String command) {
        return STANDBY_PREFIX + command;
    }
}
