/**
 * The state of the local server: its data directory, {@code pg_control}, {@code postmaster.pid},
 * its processes, and the files that Matriarch keeps in and beside the data directory. All packages
 * above share it through {@link io.matriarch.postgres.server.Instance}.
 */
package io.matriarch.postgres.server;
