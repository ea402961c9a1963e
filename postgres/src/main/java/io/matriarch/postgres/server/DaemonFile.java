package io.matriarch.postgres.server;

import java.util.regex.Pattern;

/** Tells the daemon's files from the operator's, whose names may begin with "matriarch" too. */
public final class DaemonFile {
    /** A file that is being replaced has the suffix {@code .new}. */
    private static final Pattern NAMES =
            Pattern.compile(
                    "matriarch[.](lease|term|promotion|agreement|failsafe|owner|old|moving|restore[.](hba|log))([.]new)?"
                            + "|matriarch[.](reserve|unfinished|accounts|fetch|owner)[.].*"
                            + "|matriarch_(unarchived|probe[.]tmp|archive_checked_.*)"
                            + "|pgsql_tmp[._]matriarch.*");

    private DaemonFile() {}

    /** Whether an entry of the data directory or of {@code pg_wal} with this name is ours. */
    public static boolean matches(String name) {
        return NAMES.matcher(name).matches();
    }
}
