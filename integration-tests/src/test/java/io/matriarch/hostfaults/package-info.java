/**
 * The matrix of faults on one host. Each cell injects one fault, or a pair of faults, into a
 * generated cluster under writes, checks what the cluster promises for that fault, and records one
 * row of a table.
 */
package io.matriarch.hostfaults;
