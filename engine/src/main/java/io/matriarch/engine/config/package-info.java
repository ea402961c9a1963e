/**
 * A member's configuration as immutable records. Settings are parsed and validated once, so other
 * code never interprets a map of settings.
 *
 * <p>The packages, from the bottom, are declared, value, this one, schema, guc, dynamic and load.
 * Each uses only those before it.
 */
package io.matriarch.engine.config;
