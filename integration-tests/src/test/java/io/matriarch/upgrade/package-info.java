/**
 * End-to-end tests of {@code matriarchctl upgrade}. They get their versions from dev/postgresql.
 */
package io.matriarch.upgrade;
