/** One member's steps of {@code matriarchctl restore}. */
package io.matriarch.postgres.restore;
