/**
 * Manages the local PostgreSQL server: its processes, files and SQL sessions. The engine decides
 * what to do; this module does it and reports the server's state.
 *
 * <p>{@link io.matriarch.postgres.LocalPostgres} is the entry point. The subpackages, from the
 * bottom, are os, sql, server, conf, slots, lifecycle, rewind, replication, clone, bootstrap and
 * monitor. Each uses only those before it. Their public classes are not an API.
 */
package io.matriarch.postgres;
