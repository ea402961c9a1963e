/**
 * Writes {@code postgresql.conf}, {@code pg_hba.conf} and the recovery settings, validates
 * parameters, and reloads the server.
 */
package io.matriarch.postgres.conf;
