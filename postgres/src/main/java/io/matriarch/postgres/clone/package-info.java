/** Creates a replica with {@code pg_basebackup} or with a custom method. */
package io.matriarch.postgres.clone;
