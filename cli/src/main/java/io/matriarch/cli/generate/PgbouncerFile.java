package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import java.util.Optional;

/**
 * The configuration of PgBouncer, which does not look for the primary itself.
 *
 * @param cluster its name
 * @param port where clients connect to
 * @param user the account that looks up the passwords of all others
 * @param direct led to the primary by {@link PrimaryFollower}, else by HAProxy
 * @param admin the user with which the daemons pause PgBouncer
 * @param certificate with which it offers TLS to clients
 * @param serverCa with which it verifies PostgreSQL
 */
public record PgbouncerFile(
        String cluster,
        int port,
        Optional<String> user,
        boolean direct,
        Optional<String> admin,
        Optional<PoolerCertificate> certificate,
        Optional<String> serverCa) {
    private static final String MARKER =
            """
            ; The daemons test this route before they resume clients, and record their pause on this entry.
            ; Give it the same host and port as the line for all databases. Clients must not use it.
            matriarch_primary = host=127.0.0.1 port=5000 dbname=postgres
            """;

    private static final String ADMIN =
            """
            ; The daemons pause and resume PgBouncer as this user ("poolers" in the members' configuration).
            admin_users = %s
            """;

    private static final String BY_HAPROXY =
            """
            ; PgBouncer for the PostgreSQL cluster %s. It connects through HAProxy ("matriarchctl generate haproxy").

            [databases]
            ; All databases go to the primary. Change the ports here if HAProxy does not use the default ones.
            * = host=127.0.0.1 port=5000
            ; To read from standbys, add an alias like this for each database:
            ;app_readonly = host=127.0.0.1 port=5001 dbname=app
            """;

    private static final String BY_CALLBACK =
            """
            ; PgBouncer for the PostgreSQL cluster %s. The address of the primary is in an included file, which the
            ; callback script writes. Generate the script with "matriarchctl generate pgbouncer --part callback", and
            ; run it with the argument "write" before you start PgBouncer.

            %%include %s
            """;

    private static final String SETTINGS =
            """

            [pgbouncer]
            listen_addr = *
            listen_port = %d
            ; Admin console, for the user that runs PgBouncer: psql -h /var/run/postgresql -p %d -U pgbouncer pgbouncer
            unix_socket_dir = /var/run/postgresql

            ; Users and passwords. Generate an entry with "matriarchctl generate pgbouncer --part secrets --user NAME".
            auth_type = scram-sha-256
            auth_file = /etc/pgbouncer/userlist.txt
            %s
            ; With transaction pooling, PAUSE waits only for open transactions. Use "session" if clients need
            ; session state: SET, LISTEN, advisory locks or prepared statements.
            pool_mode = transaction
            ignore_startup_parameters = extra_float_digits

            %s
            ; With the default, clients wait up to 15 s after each change of primary.
            server_login_retry = 1
            ; Close connections to an unreachable host after about 10 s.
            tcp_keepalive = 1
            tcp_keepidle = 5
            tcp_keepintvl = 2
            tcp_keepcnt = 3
            tcp_user_timeout = 10000
            """;

    private static final String UNVERIFIED =
            """
            ; Use TLS if PostgreSQL offers it. To require and verify it, generate this file with --ca-file.
            server_tls_sslmode = prefer
            """;

    private static final String VERIFIED =
            """
            ; PostgreSQL must have a certificate from this CA. Its name is not checked, because the primary changes.
            server_tls_sslmode = verify-ca
            server_tls_ca_file = %s
            """;

    private static final String LOOKED_UP =
            """
            ; This user looks up users that are not in auth_file. It must be in auth_file and able to read pg_shadow.
            ; PgBouncer logs in as this user by itself, so it needs the password: use "--part accounts" for its entry.
            auth_user = %s
            """;

    private static final String CLIENT_TLS =
            """

            ; Clients must use TLS; "prefer" also accepts those without it. Reload PgBouncer when the certificate is renewed.
            client_tls_sslmode = require
            client_tls_cert_file = %s
            client_tls_key_file = %s
            """;

    public String text() {
        String databases =
                direct
                        ? BY_CALLBACK.formatted(
                                Comments.word(cluster), PrimaryFollower.PGBOUNCER.file())
                        : BY_HAPROXY.formatted(Comments.word(cluster))
                                + (admin.isPresent() ? MARKER : "");
        String lookedUp = user.map(PgbouncerFile::checked).map(LOOKED_UP::formatted).orElse("");
        String admins = admin.map(PgbouncerFile::listItem).map(ADMIN::formatted).orElse("");
        String tls =
                certificate.map(it -> CLIENT_TLS.formatted(it.file(), it.keyFile())).orElse("");
        String server = serverCa.map(VERIFIED::formatted).orElse(UNVERIFIED);
        return databases + SETTINGS.formatted(port, port, lookedUp + admins, server) + tls;
    }

    private static String listItem(String user) {
        if (!user.matches("[^,\\s\\p{Cntrl}]+")) {
            throw new CtlError(
                    "Cannot write user name "
                            + Comments.word(user)
                            + " to admin_users: it is empty, or contains a comma, a space or a control character");
        }
        return user;
    }

    /** A value goes to the end of its line, without the blanks around it; there are no quotes. */
    private static String checked(String user) {
        if (!user.equals(user.strip()) || !user.equals(user.replaceAll("\\p{Cntrl}", ""))) {
            throw new CtlError(
                    "Cannot write user name "
                            + Comments.word(user)
                            + " to pgbouncer.ini: it starts or ends with a space, or"
                            + " contains a control character");
        }
        return user;
    }
}
