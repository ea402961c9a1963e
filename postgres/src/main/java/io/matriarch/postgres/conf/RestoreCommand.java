package io.matriarch.postgres.conf;

import io.matriarch.engine.config.PostgresConfig;
import java.util.Optional;

/** The operator's {@code restore_command}, and the form in which a standby gets it. */
public final class RestoreCommand {
    static final String SETTING = "restore_command";

    /**
     * The operator's text follows in the same shell, so it needs no quoting and keeps its exit
     * status. The prefix never changes, because PostgreSQL 12 and 13 cannot reload the parameter.
     */
    private static final String NO_HISTORY_FILES = "case %f in *.history) exit 1;; esac; ";

    private RestoreCommand() {}

    /** The configured command. If it was copied from a standby, the prefix is removed. */
    public static Optional<String> of(PostgresConfig config) {
        return Optional.ofNullable(config.recoveryConf().get(SETTING))
                .map(RestoreCommand::withoutPrefix)
                .filter(command -> !command.isBlank());
    }

    /** The operator's part of a command that may come from a standby's configuration. */
    public static String withoutPrefix(String command) {
        return command.startsWith(NO_HISTORY_FILES)
                ? command.substring(NO_HISTORY_FILES.length())
                : command;
    }

    /**
     * The configured command, if the daemon must fetch history files in place of PostgreSQL. A
     * standby cluster is exempt, because all its timelines come from another cluster.
     */
    public static Optional<String> restricted(PostgresConfig config) {
        return of(config).filter(command -> config.site().isEmpty());
    }

    /** Recovery with this command finds only the timelines that {@code pg_wal} has. */
    public static String withoutHistoryFiles(String command) {
        return NO_HISTORY_FILES + command;
    }
}
