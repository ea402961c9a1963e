/** The decisions of {@code matriarchctl restore}, as pure functions. */
package io.matriarch.engine.restore;
