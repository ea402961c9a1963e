/**
 * The declaration of each setting: its type, its default, where it belongs and when a change takes
 * effect. Parsing, validation, the manual and the generated files all use these declarations.
 */
package io.matriarch.engine.config.declared;
