/** The throughput of WAL archiving, backups and restores with pgBackRest. */
package io.matriarch.benchmark.backup;
