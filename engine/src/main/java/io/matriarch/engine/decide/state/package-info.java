/** The input of a decision: what a member observes now, and what it remembers. */
package io.matriarch.engine.decide.state;
