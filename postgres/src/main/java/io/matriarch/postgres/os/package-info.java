/**
 * Operating system access: processes, {@code /proc}, sockets, the boot clock, and running external
 * commands with cancellation.
 */
package io.matriarch.postgres.os;
