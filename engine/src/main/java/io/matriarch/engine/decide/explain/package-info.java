/**
 * Explanations, dry runs and the role-change journal. They run the rules on real or hypothetical
 * situations, and take no part in decisions.
 */
package io.matriarch.engine.decide.explain;
