package io.matriarch.postgres.wal;

import java.nio.ByteBuffer;

/**
 * A relation as the WAL identifies it. The numbers are unsigned OIDs.
 *
 * @param database 0 for a shared catalog
 */
public record RelationFile(int tablespace, int database, int filenode) {
    static final int BYTES = 12;

    static RelationFile read(ByteBuffer data) {
        return new RelationFile(data.getInt(), data.getInt(), data.getInt());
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
