/**
 * Everything that touches the local PostgreSQL. {@link LocalPostgres} is the entry point. This
 * package has the four ports, the wiring, and {@link LocalProcedures} for upgrades and restores.
 * ARCHITECTURE.md has a picture of the ports and their threads.
 */
package io.matriarch.postgres;
