/**
 * Promotes a standby, points it to a new upstream server, and restarts streaming or WAL replay that
 * has stalled.
 */
package io.matriarch.postgres.replication;
