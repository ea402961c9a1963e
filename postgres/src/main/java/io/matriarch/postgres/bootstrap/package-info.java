/**
 * Creates a cluster with {@code initdb} or from a backup, creates its roles, and takes over a
 * server that already exists.
 */
package io.matriarch.postgres.bootstrap;
