package io.matriarch.cli.generate;

/**
 * The configuration of Pgpool-II. It sees two servers, which are the two ports of HAProxy, and
 * never decides who is primary.
 *
 * @param cluster its name
 * @param port where clients connect to
 */
public record PgpoolFile(String cluster, int port) {
    private static final String TEXT =
            """
            # Pgpool-II before the PostgreSQL cluster %s, behind HAProxy ("matriarchctl generate haproxy"), which knows who is
            # primary. Pgpool-II sends what writes to the one port, and what only reads to the other.

            listen_addresses = '*'
            port = %d

            backend_clustering_mode = 'streaming_replication'
            # Writes, and what follows a write in its transaction. If HAProxy was given other ports, put them here.
            backend_hostname0 = '127.0.0.1'
            backend_port0 = 5000
            backend_flag0 = 'ALWAYS_PRIMARY|DISALLOW_TO_FAILOVER'
            # With a weight above 0 the primary has its share of the other queries too.
            backend_weight0 = 0
            # All other queries.
            backend_hostname1 = '127.0.0.1'
            backend_port1 = 5001
            backend_flag1 = 'DISALLOW_TO_FAILOVER'
            backend_weight1 = 1
            load_balance_mode = on

            # Matriarch promotes, nobody else: Pgpool-II neither looks after the servers nor gives one up.
            failover_command = ''
            failover_on_backend_error = off
            health_check_period = 0
            sr_check_period = 0
            use_watchdog = off

            # Accounts and their passwords, in the folder of this file: "matriarchctl generate pgpool --part accounts --user NAME"
            # makes a line.
            pool_passwd = 'pool_passwd'
            """;

    public String text() {
        return TEXT.formatted(Comments.word(cluster), port);
    }
}
