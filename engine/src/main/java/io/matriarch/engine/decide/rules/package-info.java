/** What the rules of several states share: moves, effects, the two modes, and their checks. */
package io.matriarch.engine.decide.rules;
