/**
 * Everything that touches the local PostgreSQL. {@link LocalPostgres} is the entry point. This
 * package has the four ports and the wiring; ARCHITECTURE.md has a picture of the subpackages and
 * the threads.
 */
package io.matriarch.postgres;
