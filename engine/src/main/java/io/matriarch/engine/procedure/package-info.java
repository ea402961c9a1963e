/**
 * Runs a maintenance procedure in the daemons. The DCS has the run, and each member chooses and
 * runs its own steps.
 */
package io.matriarch.engine.procedure;
