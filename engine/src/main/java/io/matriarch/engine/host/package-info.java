/** The protocol between {@code matriarchctl apply} and the agent that it starts on each host. */
package io.matriarch.engine.host;
