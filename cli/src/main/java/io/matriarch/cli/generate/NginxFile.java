package io.matriarch.cli.generate;

/**
 * The configuration of NGINX. Its stream module asks no member for its state: {@link
 * PrimaryFollower} writes the part that changes.
 *
 * @param cluster its name
 * @param port leads to the primary
 * @param readPort leads to the standbys
 */
public record NginxFile(String cluster, int port, int readPort) {
    private static final String TEXT =
            """
            # NGINX for the PostgreSQL cluster %1$s. Port %2$d routes to the primary, port %3$d to the standbys.
            # The upstream servers are in an included file, which the callback script writes. Generate the script with
            # "matriarchctl generate nginx --part callback", and run it with the argument "write" before you start NGINX.
            # Then run it with the argument "watch", as a service.

            # Loads the stream module if NGINX was installed from packages.
            include /etc/nginx/modules-enabled/*.conf;
            pid /run/nginx.pid;
            worker_processes auto;
            # Do not set worker_shutdown_timeout: the script reloads NGINX whenever a standby begins or ceases to lag.

            events {
                worker_connections 4096;
            }

            stream {
                include %4$s;

                proxy_connect_timeout 2s;
                # Idle connections are closed after this time.
                proxy_timeout 30m;
                proxy_socket_keepalive on;

                server {
                    listen %2$d so_keepalive=on;
                    # For IPv6 clients: listen [::]:%2$d so_keepalive=on;
                    proxy_pass primary;
                }
                server {
                    listen %3$d so_keepalive=on;
                    # For IPv6 clients: listen [::]:%3$d so_keepalive=on;
                    proxy_pass standbys;
                }
            }
            """;

    public String text() {
        return TEXT.formatted(Comments.word(cluster), port, readPort, PrimaryFollower.NGINX.file());
    }
}
