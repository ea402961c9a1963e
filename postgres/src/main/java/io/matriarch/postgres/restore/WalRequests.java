package io.matriarch.postgres.restore;

import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.os.ShellWords;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The segments that recovery has requested, which show where the archive ends.
 *
 * @param found the last segment that the archive had
 * @param missing the segment that recovery keeps requesting in vain
 * @param repeated recovery keeps requesting the last segment that it got, so that one is unusable
 *     or incomplete
 */
record WalRequests(Optional<String> found, Optional<String> missing, boolean repeated) {
    private static final int ATTEMPTS = 3;
    private static final Pattern LINE = Pattern.compile("(?m)^(\\p{XDigit}{24}) (\\d+)$");

    /**
     * Wraps a restore_command, so that it appends each segment's name and exit code to the file.
     */
    static String recording(String command, List<String> refused, Path file) {
        String filter =
                refused.isEmpty()
                        ? ""
                        : "case %f in " + String.join("|", refused) + ") exit 1;; esac; ";
        return RestoreCommand.withoutHistoryFiles(
                filter
                        + "sh -c "
                        + ShellWords.quote(command)
                        + "; code=$?; echo %f $code >>"
                        + BackupTool.commandLine(List.of(file.toString()))
                        + "; exit $code");
    }

    static WalRequests parse(String text) {
        Optional<String> found = Optional.empty();
        Map<String, Integer> failures = new TreeMap<>(Comparator.reverseOrder());
        int repeats = 0;
        for (Matcher line = LINE.matcher(text); line.find(); ) {
            String name = line.group(1);
            if (!line.group(2).equals("0")) {
                failures.merge(name, 1, Integer::sum);
            } else if (found.filter(last -> last.compareTo(name) >= 0).isEmpty()
                    || failures.containsKey(name)) {
                found = Optional.of(name);
                failures.clear();
                repeats = 0;
            } else if (found.get().equals(name)) {
                repeats++;
            }
        }
        return new WalRequests(
                found,
                failures.keySet().stream()
                        .filter(name -> failures.get(name) >= ATTEMPTS)
                        .findFirst(),
                repeats >= 2 * ATTEMPTS);
    }

    boolean isStuck() {
        return missing.isPresent() || repeated;
    }
}
