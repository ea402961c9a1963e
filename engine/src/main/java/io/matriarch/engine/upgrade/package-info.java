/**
 * The decisions of a major upgrade, as pure functions. Decision 0040 explains why they are safe.
 */
package io.matriarch.engine.upgrade;
