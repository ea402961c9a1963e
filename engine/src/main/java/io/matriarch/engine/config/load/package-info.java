/** Loads a member's configuration from its files and environment variables. */
package io.matriarch.engine.config.load;
