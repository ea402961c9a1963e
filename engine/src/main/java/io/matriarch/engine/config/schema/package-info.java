/** Validates a document against the declared settings. */
package io.matriarch.engine.config.schema;
