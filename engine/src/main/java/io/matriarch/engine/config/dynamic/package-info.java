/** The dynamic configuration in the DCS, and how it merges with a member's file. */
package io.matriarch.engine.config.dynamic;
