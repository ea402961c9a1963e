/** Parses and validates a document according to the declared settings. */
package io.matriarch.engine.config.schema;
