/**
 * Black-box tests of the leader election on real servers: no acknowledged commit is lost, two
 * members never accept writes at the same time, and the cluster recovers without an operator.
 */
package io.matriarch.election;
