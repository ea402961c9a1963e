/**
 * Creates, advances and drops replication slots, and copies logical slots to standbys so that they
 * survive a failover.
 */
package io.matriarch.postgres.slots;
