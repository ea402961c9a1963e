/**
 * The local server: its {@link Installation}, its processes, its {@link ServerLifecycle}, and the
 * files that the daemon keeps in and beside its data directory.
 */
package io.matriarch.postgres.server;
