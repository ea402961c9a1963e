package io.matriarch.postgres.wal;

/** The kinds of WAL record that the daemon looks into. */
enum RecordType {
    COMMIT,
    PREPARE,
    ABORT,
    COMMIT_PREPARED,
    ABORT_PREPARED,
    CREATE_FILE,
    ROW_CHANGE,
    LOGICAL_MESSAGE,
    OTHER;

    private static final int TYPE_MASK = 0x70;

    /** The first byte of each number is a resource manager of rmgrlist.h. */
    static RecordType of(WalRecord record) {
        return switch (record.resourceManager() << Byte.SIZE | record.info() & TYPE_MASK) {
            case 0x0100 -> COMMIT;
            case 0x0110 -> PREPARE;
            case 0x0120 -> ABORT;
            case 0x0130 -> COMMIT_PREPARED;
            case 0x0140 -> ABORT_PREPARED;
            case 0x0210 -> CREATE_FILE;
            // Multi-insert, insert, delete, update and HOT update.
            case 0x0950, 0x0A00, 0x0A10, 0x0A20, 0x0A40 -> ROW_CHANGE;
            case 0x1500 -> LOGICAL_MESSAGE;
            default -> OTHER;
        };
    }
}
