/**
 * Starts, stops and fences the server. Includes the fencing deadline and the guardian process,
 * which stop a primary before its leader lease expires.
 */
package io.matriarch.postgres.lifecycle;
