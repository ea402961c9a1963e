/**
 * Black-box tests of primary health on real servers: a primary that runs but cannot commit is
 * replaced, and a primary that is only busy is not.
 */
package io.matriarch.health;
