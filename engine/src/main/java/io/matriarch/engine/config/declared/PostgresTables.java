package io.matriarch.engine.config.declared;

import java.util.Map;

/** The section {@code postgresql} of a file and of the dynamic configuration. */
final class PostgresTables {
    private static final String SETTINGS =
            """
            listen | address | required | server local port=5432 sets=listen_addresses | Address on which PostgreSQL listens: one or more comma-separated hosts, and one port.
            connect_address | address | | reload local port=5432 | Address at which members and clients reach PostgreSQL. The default is `listen`.
            proxy_address | address | | reload local port=5432 | Address of a connection pooler on this node. It is published in the member key.
            virtual_ip | text | | reload local | Follows from [`virtual_ip` in `cluster.yml`](clients.md#virtual-ip-address). The daemon checks that address and its service, but does not move it.
            data_dir | text | required | restart local | PostgreSQL data directory.
            config_dir | text | | restart local | Directory of the PostgreSQL configuration files. The default is `data_dir`.
            pgpass | text | ~/pgpass | restart local | Password file that the daemon writes for replication, base backups and `pg_rewind`.
            auto_tune | boolean | off | reload local sets=shared_buffers | [Size the memory parameters and the WAL of slots](generated-settings.md#sized-for-each-host) for this host, unless `parameters` sets them.
            authentication | section | | each local | PostgreSQL roles that Matriarch uses.
            config_base_name | text | postgresql | restart | Name of the main configuration file, without `.conf`.
            bin_dir | text | | reload | Directory of the PostgreSQL programs. The default is to search `PATH`.
            bin_name | section | | each | File names of the PostgreSQL programs, if they are not the standard ones.
            database | text | postgres | reload | Database to which the daemon connects.
            parameters | mapping | | reload sets=* | Parameters for `postgresql.conf`. Some take effect only after a restart of PostgreSQL.
            parameters_primary | mapping | | reload | Overrides `parameters` on the primary.
            parameters_replica | mapping | | reload | Overrides `parameters` on a replica.
            parameters_standby_leader | mapping | | reload | Overrides `parameters` on a standby leader.
            pg_hba | lines | | reload | Complete content of `pg_hba.conf`. If it is not set, the file is not managed.
            pg_hba_primary | lines | | reload | Replaces `pg_hba` on the primary.
            pg_hba_replica | lines | | reload | Replaces `pg_hba` on a replica.
            pg_hba_standby_leader | lines | | reload | Replaces `pg_hba` on a standby leader.
            pg_ident | lines | | reload | Complete content of `pg_ident.conf`. If it is not set, the file is not managed.
            pg_ident_primary | lines | | reload | Replaces `pg_ident` on the primary.
            pg_ident_replica | lines | | reload | Replaces `pg_ident` on a replica.
            pg_ident_standby_leader | lines | | reload | Replaces `pg_ident` on a standby leader.
            pg_hosts | lines | | reload | Complete content of `pg_hosts.conf`, which selects a TLS certificate by host name. It is ignored before [PostgreSQL 19](compatibility.md#postgresql-19).
            pg_hosts_primary | lines | | reload | Replaces `pg_hosts` on the primary.
            pg_hosts_replica | lines | | reload | Replaces `pg_hosts` on a replica.
            pg_hosts_standby_leader | lines | | reload | Replaces `pg_hosts` on a standby leader.
            custom_conf | file | | reload false_is_unset | Configuration file to include instead of `postgresql.base.conf`.
            recovery_conf | mapping | | reload | Recovery parameters for a standby, such as `restore_command`.
            use_slots | boolean | on | immediate dynamic | Keep a replication slot for each member. It is read only from the dynamic configuration.
            use_pg_rewind | boolean | off | reload | Use `pg_rewind` to bring a diverged member, such as a former primary, back as a replica.
            rewind | options | | reload | Options for `pg_rewind`. With `progress`, its output is logged while it runs.
            remove_data_directory_on_rewind_failure | boolean | off | reload | If `pg_rewind` fails, delete the data directory and take a new base backup.
            remove_data_directory_on_diverged_timelines | boolean | off | reload | If a diverged member cannot use `pg_rewind`, delete the data directory and take a new base backup.
            create_replica_methods | texts | basebackup | clone | [Methods to clone](replica-creation.md) a replica, tried in order.
            create_replica_method | texts | | clone | Old name of `create_replica_methods`.
            basebackup | options | | clone | Options for `pg_basebackup`, such as `checkpoint: fast`. With `progress`, its output is logged while it runs.
            callbacks | section | | each | Commands to run on events. Each gets three arguments: the event, the role and the cluster name.
            pre_promote | text | | reload false_is_unset | Command to run before a promotion. If it fails, this member is not promoted.
            before_stop | text | | reload false_is_unset | Command to run before PostgreSQL is stopped.
            pg_ctl_timeout | integer 0.. s | 60 | reload lenient | How long to wait for PostgreSQL to start.
            archive_stall_timeout | integer 1..3600 s | | reload lenient | How long `restore_command` or `archive_command` may transfer no data before the daemon [goes on without the WAL archive](wal-archive.md#an-archive-that-does-not-respond).
            use_unix_socket | boolean | off | reload | The daemon connects to its PostgreSQL through the Unix socket.
            use_unix_socket_repl | boolean | off | reload | The daemon uses the Unix socket for replication connections to its PostgreSQL.
            krbsrvname | text | | reload false_is_unset | Kerberos service name.
            name | text | | restart | Old location of the top-level `name`.
            replication | any | | reload | Old location of `authentication.replication`.
            superuser | any | | reload | Old location of `authentication.superuser`.
            pg_rewind | any | | reload | Old location of `authentication.rewind`. It also turns on `use_pg_rewind`.
            """;

    private static final String PROGRAMS =
            """
            pg_ctl | text | pg_ctl | reload | File name of `pg_ctl`.
            initdb | text | initdb | reload | File name of `initdb`.
            pg_controldata | text | pg_controldata | reload | File name of `pg_controldata`.
            pg_basebackup | text | pg_basebackup | reload | File name of `pg_basebackup`.
            postgres | text | postgres | reload | File name of `postgres`.
            pg_isready | text | pg_isready | reload | File name of `pg_isready`.
            pg_rewind | text | pg_rewind | reload | File name of `pg_rewind`.
            """;

    private static final String ROLES =
            """
            superuser | section | | each | Role with which the daemon manages PostgreSQL.
            replication | section | | each | Role for streaming replication and base backups.
            rewind | section | | each | Role for `pg_rewind`. The default is the superuser.
            """;

    private static final String ROLE =
            """
            username | text | | reload | Name of the role.
            password | secret | | reload | Password of the role. It cannot contain a line break.
            sslmode | word disable allow prefer require verify-ca verify-full | prefer | reload advisory | TLS mode. This setting and the following ones mean the same as in libpq.
            sslcert | text | | reload | Client certificate.
            sslkey | text | | reload | Private key of the client certificate.
            sslpassword | secret | | reload | Password of the private key.
            sslrootcert | text | | reload | CA certificates to verify the server with. `system` uses the CAs of the operating system.
            sslcrl | text | | reload | File with a certificate revocation list.
            sslcrldir | text | | reload | Directory of certificate revocation lists, prepared with `openssl rehash`.
            gssencmode | word disable prefer require | prefer | reload advisory | GSSAPI encryption mode.
            channel_binding | word disable prefer require | prefer | reload advisory | SCRAM channel binding. It is ignored on a Unix socket.
            sslnegotiation | word postgres direct | postgres | reload advisory | `direct` starts the TLS handshake immediately after connecting.
            """;

    private static final String CALLBACKS =
            """
            on_start | text | | reload | Runs after PostgreSQL has started or resumed.
            on_stop | text | | reload | Runs after the daemon has stopped or [suspended](fencing.md#a-suspended-primary) PostgreSQL.
            on_restart | text | | reload | Runs after PostgreSQL has restarted.
            on_reload | text | | reload | Runs after the configuration has been reloaded.
            on_role_change | text | | reload | Runs after a promotion or a demotion.
            on_major_upgrade | text | | reload | Runs before PostgreSQL starts on another major version, to switch the WAL archive. The upgrade waits for it.
            on_major_upgrade_check | text | | reload | Runs in the check of a major upgrade, to try the backup tool on a scratch cluster of the new version. A failure is an obstacle.
            """;

    private PostgresTables() {}

    static void addTo(Map<String, String> tables, String path) {
        tables.put(path, SETTINGS);
        tables.put(path + ".bin_name", PROGRAMS);
        tables.put(path + ".authentication", ROLES);
        for (String role : new String[] {"superuser", "replication", "rewind"}) {
            tables.put(path + ".authentication." + role, ROLE);
        }
        tables.put(path + ".callbacks", CALLBACKS);
    }
}
