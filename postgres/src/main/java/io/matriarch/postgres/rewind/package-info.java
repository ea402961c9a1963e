/**
 * Brings a former primary back as a standby: crash recovery, the check for a diverged timeline, and
 * {@code pg_rewind}.
 */
package io.matriarch.postgres.rewind;
