/** The client of the REST API, for the daemon and for matriarchctl. */
package io.matriarch.engine.client;
