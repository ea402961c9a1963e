/** The agent that {@code matriarchctl apply} starts on each host, as root and over SSH. */
package io.matriarch.daemon.host;
