/** Parses YAML text and single values, and reports problems with their place in the file. */
package io.matriarch.engine.config.value;
