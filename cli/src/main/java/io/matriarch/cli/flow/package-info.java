/**
 * The steps behind the commands: failover, pause, moving the primary role between clusters,
 * queries, configuration changes and the DCS check.
 */
package io.matriarch.cli.flow;
