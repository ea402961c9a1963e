package io.matriarch.cli.generate;

import java.util.Optional;

/**
 * The configuration of Pgpool-II. It sees two servers, which are the two ports of HAProxy, and
 * never decides who is primary.
 *
 * @param cluster its name
 * @param port where clients connect to
 * @param certificate with which it offers TLS to clients
 */
public record PgpoolFile(String cluster, int port, Optional<PoolerCertificate> certificate) {
    private static final String TEXT =
            """
            # Pgpool-II for the PostgreSQL cluster %s. It connects through HAProxy ("matriarchctl generate haproxy"),
            # and sends writes to HAProxy's port for the primary and read-only queries to its port for the standbys.

            listen_addresses = '*'
            port = %d

            backend_clustering_mode = 'streaming_replication'
            # Writes, and all later statements of their transaction. Change the ports if HAProxy does not use the default ones.
            backend_hostname0 = '127.0.0.1'
            backend_port0 = 5000
            backend_flag0 = 'ALWAYS_PRIMARY|DISALLOW_TO_FAILOVER'
            # With a weight above 0, the primary also gets a share of the read-only queries.
            backend_weight0 = 0
            # Read-only queries.
            backend_hostname1 = '127.0.0.1'
            backend_port1 = 5001
            backend_flag1 = 'DISALLOW_TO_FAILOVER'
            backend_weight1 = 1
            load_balance_mode = on

            # Matriarch handles failover, so Pgpool-II's own health checks and failover are off.
            failover_command = ''
            failover_on_backend_error = off
            health_check_period = 0
            sr_check_period = 0
            use_watchdog = off

            # Users and passwords, in the same directory as this file. Generate an entry with
            # "matriarchctl generate pgpool --part accounts --user NAME".
            pool_passwd = 'pool_passwd'
            """;

    private static final String TLS =
            """

            # TLS for clients, and for the connections to PostgreSQL. Restart Pgpool-II when the certificate is renewed.
            ssl = on
            ssl_cert = '%s'
            ssl_key = '%s'
            """;

    public String text() {
        return TEXT.formatted(Comments.word(cluster), port)
                + certificate.map(it -> TLS.formatted(it.file(), it.keyFile())).orElse("");
    }
}
