/** The write outage of the first switchover of a cluster, beside that of a bare script. */
package io.matriarch.benchmark.switchover;
