/**
 * Chains of crashes, handovers, promotions and rewinds on real servers with pgBackRest. After each
 * chain, every member and a restored backup must have the same rows.
 */
package io.matriarch.chains;
