/**
 * {@code matriarchctl apply}: {@code Survey} collects facts, {@code Planner} turns them into steps,
 * and {@code StepRunner} carries the steps out.
 */
package io.matriarch.cli.apply;
