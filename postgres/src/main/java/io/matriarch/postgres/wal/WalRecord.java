package io.matriarch.postgres.wal;

import java.nio.ByteBuffer;

/**
 * A WAL record with a valid CRC.
 *
 * @param format XLOG_PAGE_MAGIC, which grows with each major version
 * @param xid the transaction or subtransaction; 0 if there is none
 * @param info the type of the record within its resource manager, and flags
 * @param data what follows the header; overwritten by the next record
 */
public record WalRecord(int format, int xid, int resourceManager, int info, ByteBuffer data) {}
