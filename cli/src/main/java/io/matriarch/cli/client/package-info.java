/** Access to a cluster: loads the configuration, opens the DCS and calls the members' REST API. */
package io.matriarch.cli.client;
