/** Carries out what the engine has planned for the replication slots, and copies logical slots. */
package io.matriarch.postgres.slots;
