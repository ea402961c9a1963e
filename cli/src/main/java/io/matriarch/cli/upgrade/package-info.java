/** Checks the cluster for a major upgrade, and gives the daemons the order to run it. */
package io.matriarch.cli.upgrade;
