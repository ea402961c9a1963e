/**
 * What a member does about its replication slots, and about a standby that has stalled. These are
 * pure functions. The module {@code postgres} and the simulator carry out their results.
 */
package io.matriarch.engine.replication;
