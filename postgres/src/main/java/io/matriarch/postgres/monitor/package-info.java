/** Polls the server and reports its role, state and WAL positions to the engine. */
package io.matriarch.postgres.monitor;
