/**
 * Generates configuration files for HAProxy, PgBouncer, keepalived, NGINX, Pgpool-II and systemd.
 */
package io.matriarch.cli.generate;
