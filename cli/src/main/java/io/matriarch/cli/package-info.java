/**
 * {@code matriarchctl}. It reads the cluster from the DCS and sends requests to the members' REST
 * API. It also generates configuration files, and installs them over SSH. Scripts depend on its
 * prompts, output formats and exit codes.
 *
 * <p>{@link io.matriarch.cli.Ctl} is the entry point. ARCHITECTURE.md lists the subpackages. Their
 * public classes are not an API.
 */
package io.matriarch.cli;
