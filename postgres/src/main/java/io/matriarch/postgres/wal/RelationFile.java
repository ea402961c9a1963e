package io.matriarch.postgres.wal;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A relation as the WAL identifies it. The numbers are unsigned OIDs.
 *
 * @param database 0 for a shared catalog
 */
public record RelationFile(int tablespace, int database, int filenode) {
    static final int BYTES = 12;
    private static final Pattern TEXT = Pattern.compile("(\\d{1,10})/(\\d{1,10})/(\\d{1,10})$");

    static RelationFile read(ByteBuffer data) {
        return new RelationFile(data.getInt(), data.getInt(), data.getInt());
    }

    /** Finds the {@link #text} at the end of a label. */
    static Optional<RelationFile> parse(String label) {
        return TEXT.matcher(label)
                .results()
                .findFirst()
                .map(
                        match ->
                                new RelationFile(
                                        (int) Long.parseLong(match.group(1)),
                                        (int) Long.parseLong(match.group(2)),
                                        (int) Long.parseLong(match.group(3))));
    }

    /** As pg_waldump prints it. */
    String text() {
        return Integer.toUnsignedString(tablespace)
                + "/"
                + Integer.toUnsignedString(database)
                + "/"
                + Integer.toUnsignedString(filenode);
    }
}
