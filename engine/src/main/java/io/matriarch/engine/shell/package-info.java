/**
 * The I/O and timers around {@link io.matriarch.engine.decide.loop.HaLoop}. All state is confined
 * to the thread of the {@link io.matriarch.engine.port.Scheduler}. Nothing here starts a thread or
 * blocks, so the simulator can run this code in virtual time.
 */
package io.matriarch.engine.shell;
