package io.matriarch.dcs.etcd;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What releases of etcd do wrong to those who rely on a lease or on a read, by its changelogs. */
enum KnownFaults {
    /** By a leader that was deposed without knowing it, be it that its successor prolonged them. */
    ENDED_LEASES("revoke a lease that was just renewed", Map.of(4, 31, 5, 13)),
    /** Acknowledged as the time ran out. */
    LATE_RENEWALS("acknowledge the renewal of an expired lease", Map.of(4, 38, 5, 23, 6, 5)),
    /** After a server stood still, or while another one is elected. */
    OLD_READS("return stale reads", Map.of(4, 42, 5, 28, 6, 9));

    /** Of the third major version, like the fixes. */
    private static final int OLDEST_MINOR = 4;

    private static final Pattern VERSION = Pattern.compile("3\\.(\\d+)\\.(\\d+).*");

    private final String what;

    /** By minor version, the first patch that has the fix. */
    private final Map<Integer, Integer> mended;

    KnownFaults(String what, Map<Integer, Integer> mended) {
        this.what = what;
        this.mended = mended;
    }

    /**
     * @param version as the server tells it
     * @return a sentence, if that release has any of them
     */
    static Optional<String> of(String version) {
        Matcher parts = VERSION.matcher(version);
        if (!parts.matches()) {
            return Optional.empty();
        }
        int minor = Integer.parseInt(parts.group(1));
        int patch = Integer.parseInt(parts.group(2));
        List<KnownFaults> present =
                Arrays.stream(values()).filter(fault -> fault.isIn(minor, patch)).toList();
        if (present.isEmpty()) {
            return Optional.empty();
        }
        int line = Math.max(minor, OLDEST_MINOR);
        int good = present.stream().mapToInt(fault -> fault.mended.get(line)).max().orElseThrow();
        return Optional.of(
                "etcd "
                        + version
                        + " may "
                        + present.stream()
                                .map(fault -> fault.what)
                                .collect(Collectors.joining(" or "))
                        + " after one of its servers has stalled; this cannot cause split-brain,"
                        + " but a healthy primary may lose its leader lease; upgrade etcd to 3."
                        + line
                        + "."
                        + good
                        + " or newer");
    }

    private boolean isIn(int minor, int patch) {
        return minor < OLDEST_MINOR || patch < mended.getOrDefault(minor, 0);
    }
}
