/**
 * What several built-in backends need and no store decides. Each backend's folder has a copy; it is
 * no part of the SPI, and may change with any release.
 */
package io.matriarch.backend;
