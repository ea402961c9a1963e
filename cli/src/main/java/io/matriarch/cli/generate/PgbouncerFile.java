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
 */
public record PgbouncerFile(String cluster, int port, Optional<String> user, boolean direct) {
    private static final String BY_HAPROXY =
            """
            ; PgBouncer before the PostgreSQL cluster %s, behind HAProxy ("matriarchctl generate haproxy").

            [databases]
            ; Whatever database a client asks for, HAProxy leads to its primary. If it was given other ports, put them here.
            * = host=127.0.0.1 port=5000
            ; A line like this for each database that is also to be read on standbys, under a name of its own:
            ;app_readonly = host=127.0.0.1 port=5001 dbname=app
            """;

    private static final String BY_CALLBACK =
            """
            ; PgBouncer before the PostgreSQL cluster %s. Where the primary is stands in a file that the script of
            ; "matriarchctl generate pgbouncer --part callback" writes. Run that once, with the word "write", before the
            ; first start.

            %%include %s
            """;

    private static final String SETTINGS =
            """

            [pgbouncer]
            listen_addr = *
            listen_port = %d
            ; Whoever runs PgBouncer reaches its console here: psql -h /var/run/postgresql -p %d -U pgbouncer pgbouncer
            unix_socket_dir = /var/run/postgresql

            ; Accounts and their passwords: "matriarchctl generate pgbouncer --part accounts --user NAME" makes a line.
            auth_type = scram-sha-256
            auth_file = /etc/pgbouncer/userlist.txt
            %s
            ; A server is a client's for one transaction, so that a PAUSE takes no longer than that. "session" is for
            ; clients that rely on what outlives a transaction: SET, LISTEN, advisory locks, prepared statements.
            pool_mode = transaction
            ignore_startup_parameters = extra_float_digits

            ; Without this line clients wait for up to 15 s after each change of the primary.
            server_login_retry = 1
            ; A lost host says nothing more: its connections are given up after some 10 s.
            tcp_keepalive = 1
            tcp_keepidle = 5
            tcp_keepintvl = 2
            tcp_keepcnt = 3
            tcp_user_timeout = 10000
            """;

    private static final String LOOKED_UP =
            """
            ; Those that are not in the file are looked up by this one, which may read pg_shadow and stands in the file.
            auth_user = %s
            """;

    public String text() {
        String databases =
                direct
                        ? BY_CALLBACK.formatted(
                                Comments.word(cluster), PrimaryFollower.PGBOUNCER.file())
                        : BY_HAPROXY.formatted(Comments.word(cluster));
        String lookedUp = user.map(PgbouncerFile::checked).map(LOOKED_UP::formatted).orElse("");
        return databases + SETTINGS.formatted(port, port, lookedUp);
    }

    /** A value goes to the end of its line, without the blanks around it; there are no quotes. */
    private static String checked(String user) {
        if (!user.equals(user.strip()) || !user.equals(user.replaceAll("\\p{Cntrl}", ""))) {
            throw new CtlError(
                    "PgBouncer's file has no way to write the user name "
                            + Comments.word(user)
                            + ": it begins or ends with a blank or has a line end");
        }
        return user;
    }
}
