/** Reads WAL segments, their records and the timeline history files. */
package io.matriarch.postgres.wal;
