/** Gives a copy of a plug-in another wall clock, without an agent or native code. */
package io.matriarch.conformance.clock;
