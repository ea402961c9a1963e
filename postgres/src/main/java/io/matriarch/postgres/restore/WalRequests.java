package io.matriarch.postgres.restore;

import java.util.Comparator;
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

    /** Each line has the name of a segment and the exit code of restore_command. */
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
