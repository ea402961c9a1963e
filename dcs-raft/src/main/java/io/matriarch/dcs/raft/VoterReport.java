package io.matriarch.dcs.raft;

import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What a member reports about its own disk and its calls to the other members. The Raft leader and
 * {@link MemberSurvey} ask for it.
 *
 * @param flushTime the longest recent flush of its Raft log
 * @param typicalFlush see {@link RecentFlushes#typical}; older releases do not send it
 * @param space of the Raft directory; only a witness sends it, because a daemon checks its own
 */
record VoterReport(
        Duration flushTime,
        Map<Address, LinkState> links,
        Optional<Duration> typicalFlush,
        Optional<Space> space) {
    private static final String FLUSH = "flush_ms";
    private static final String LINK = "link:";
    private static final String TYPICAL_FLUSH = "typical_flush_ms";
    private static final String FREE = "free_bytes";
    private static final String TOTAL = "total_bytes";

    /** The size of a file system, in bytes. */
    record Space(long free, long total) {
        /** The limits are those of the daemon's own disks: 10% and 50 GB. */
        boolean isNearlyFull() {
            return free < Math.min(total / 10, 50L << 30);
        }
    }

    VoterReport {
        links = Map.copyOf(links);
    }

    /** The report of the local member. */
    static VoterReport of(
            FlushTimes flushes, Map<Address, LinkState> links, RaftSettings settings) {
        Optional<Space> space =
                Optional.of(settings.dataDir().toFile())
                        .filter(directory -> settings.witness())
                        .map(it -> new Space(it.getUsableSpace(), it.getTotalSpace()));
        return new VoterReport(flushes.worst(), links, Optional.of(flushes.typical()), space);
    }

    /** Whether this line of a response is an encoded report. */
    static boolean isEncoded(String line) {
        return line.startsWith(FLUSH + "=");
    }

    LinkState linkTo(Address member) {
        return links.getOrDefault(member, LinkState.FAIR);
    }

    /** Such as {@code flush_ms=0 link:node2:2222=GOOD}. */
    String encode() {
        StringBuilder text = new StringBuilder(FLUSH + "=" + flushTime.toMillis());
        links.forEach((member, state) -> text.append(" " + LINK + member + "=" + state));
        typicalFlush.ifPresent(time -> text.append(" " + TYPICAL_FLUSH + "=" + time.toMillis()));
        space.ifPresent(
                it -> text.append(" " + FREE + "=" + it.free() + " " + TOTAL + "=" + it.total()));
        return text.toString();
    }

    /** Ignores the fields that a later release may add. */
    static VoterReport decode(String text) {
        Map<String, String> fields =
                Arrays.stream(text.split(" "))
                        .map(field -> field.split("=", 2))
                        .collect(Collectors.toMap(field -> field[0], field -> field[1]));
        Map<Address, LinkState> links =
                fields.keySet().stream()
                        .filter(name -> name.startsWith(LINK))
                        .collect(
                                Collectors.toMap(
                                        name -> Address.parse(name.substring(LINK.length()), name),
                                        name -> LinkState.valueOf(fields.get(name))));
        return new VoterReport(
                Duration.ofMillis(Long.parseLong(fields.get(FLUSH))),
                links,
                number(fields, TYPICAL_FLUSH).map(Duration::ofMillis),
                number(fields, FREE)
                        .flatMap(free -> number(fields, TOTAL).map(all -> new Space(free, all))));
    }

    private static Optional<Long> number(Map<String, String> fields, String name) {
        return Optional.ofNullable(fields.get(name)).map(Long::valueOf);
    }
}
