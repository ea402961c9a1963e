package io.matriarch.postgres.conf;

import io.matriarch.postgres.server.ArchiveHold;
import io.matriarch.postgres.server.ArchiverOutput;
import io.matriarch.postgres.server.TimelinePlaceholders;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The operator's {@code archive_command}, and the form in which PostgreSQL gets it. */
public final class ArchiveCommand {
    private static final String SETTING = "archive_command";
    private static final String MODE = "archive_mode";
    private static final Set<String> OFF = Set.of("off", "false", "no", "0");

    /** The operator's text follows in the same shell, so it needs no quoting. */
    private static final String NO_PLACEHOLDERS =
            "case %f in *.history) grep -qxF '"
                    + TimelinePlaceholders.COMMENT
                    + "' %p && exit 0;; esac; ";

    private ArchiveCommand() {}

    /** Whether a primary with these parameters archives with a command. */
    public static boolean isUsed(Map<String, String> parameters) {
        return !OFF.contains(mode(parameters)) && !parameters.getOrDefault(SETTING, "").isBlank();
    }

    public static boolean runsOnStandbys(Map<String, String> parameters) {
        return mode(parameters).equals("always");
    }

    /** A standby would archive the {@link TimelinePlaceholders} that its WAL receiver fetches. */
    static void excludePlaceholders(Map<String, String> parameters) {
        if (isUsed(parameters)
                && runsOnStandbys(parameters)
                && !parameters.get(SETTING).startsWith(NO_PLACEHOLDERS)) {
            parameters.put(SETTING, NO_PLACEHOLDERS + parameters.get(SETTING));
        }
    }

    static void captureOutput(Map<String, String> parameters) {
        if (isUsed(parameters)) {
            parameters.put(SETTING, ArchiverOutput.PREFIX + parameters.get(SETTING));
        }
    }

    static void hold(Map<String, String> parameters) {
        if (isUsed(parameters)) {
            parameters.put(SETTING, ArchiveHold.PREFIX + parameters.get(SETTING));
        }
    }

    private static String mode(Map<String, String> parameters) {
        return parameters.getOrDefault(MODE, "off").toLowerCase(Locale.ROOT);
    }
}
