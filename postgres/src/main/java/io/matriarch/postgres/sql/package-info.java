/** Connections to PostgreSQL: connection strings, addresses, TLS trust and the password file. */
package io.matriarch.postgres.sql;
