package io.matriarch.cli.generate;

import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Counts the runs of {@code apply} that have changed a cluster. The directory and the hosts each
 * keep the latest, which tells an outdated copy of the directory.
 *
 * @param id differs between two copies that have reached the same number
 */
public record Revision(long number, String id) {
    /** The file in the cluster's directory. Earlier releases have not written it. */
    public static final String FILE = "revision.txt";

    static final Revision FIRST = new Revision(0, "new");

    /** Empty if the text is not a revision. */
    public static Optional<Revision> parse(String text) {
        return Pattern.compile("^\\s*(\\d{1,18}) (\\w+)\\s*$")
                .matcher(text)
                .results()
                .map(found -> new Revision(Long.parseLong(found.group(1)), found.group(2)))
                .findFirst();
    }

    /** A revision that is newer than all of these. */
    public static Revision after(Stream<Revision> known) {
        return new Revision(
                known.mapToLong(Revision::number).max().orElse(0) + 1,
                UUID.randomUUID().toString().substring(0, 8));
    }

    /** Whether a directory with this revision has made the other one, or a later one. */
    public boolean includes(Revision other) {
        return number > other.number || equals(other);
    }

    public String text() {
        return number + " " + id + "\n";
    }
}
