/** The numbered rules of the HA loop, and the effects that they ask for. */
package io.matriarch.engine.decide.rules;
