/**
 * Host name lookups that survive a DNS outage. They are in the SPI so that the daemon and the
 * backends, which have separate class loaders, share the last addresses.
 */
package io.matriarch.spi.net;
