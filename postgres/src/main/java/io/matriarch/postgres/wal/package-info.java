/** Reads the commits in WAL files, and keeps a record of those that a member discards. */
package io.matriarch.postgres.wal;
