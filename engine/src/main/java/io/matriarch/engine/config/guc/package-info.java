/**
 * PostgreSQL parameters: which ones Matriarch controls, which versions have them, and how their
 * values compare.
 */
package io.matriarch.engine.config.guc;
