/** The WAL archive. No other package runs {@code archive_command} or {@code restore_command}. */
package io.matriarch.postgres.archive;
