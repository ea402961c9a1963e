/**
 * The core of the HA loop. Start at {@link io.matriarch.engine.decide.loop.HaLoop}, then read the
 * class of each {@link io.matriarch.engine.decide.loop.HaState}.
 */
package io.matriarch.engine.decide.loop;
