/**
 * The leader election, as pure functions of a {@link io.matriarch.engine.decide.election.Ballot}.
 * {@code docs/election.md} is the specification; start reading at {@link
 * io.matriarch.engine.decide.election.Election}.
 */
package io.matriarch.engine.decide.election;
