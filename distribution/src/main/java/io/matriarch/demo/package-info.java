/**
 * {@code matriarch demo}: a three-member cluster on one machine, and a failover drill.
 *
 * <p>It uses the product as an operator does: configuration files, the launcher, the REST API and
 * SQL. It imports nothing of the engine.
 */
package io.matriarch.demo;
