package io.matriarch.engine.config.declared;

import java.util.Map;

/** The section {@code postgresql} of a file and of the dynamic configuration. */
final class PostgresTables {
    /** What each member has for itself: nothing comes of it in the dynamic configuration. */
    static final String OWN =
            """
            listen | address | required | server | where PostgreSQL listens; several hosts with commas, one port
            connect_address | address | | reload | where others reach it; without it `listen`
            proxy_address | address | | reload | of a pooler beside it, shown to all
            data_dir | text | required | restart | its data directory
            config_dir | text | | restart | of its configuration; without it the data directory
            pgpass | text | ~/pgpass | restart | file in which passwords for replication are handed over
            authentication | section | | each | accounts of this cluster
            """;

    private static final String SHARED =
            """
            config_base_name | text | postgresql | restart | name of its configuration file, without `.conf`
            bin_dir | text | | reload | folder of PostgreSQL's programs; without it they are looked for on the `PATH`
            bin_name | section | | each | other names of these programs
            database | text | postgres | reload | for the daemon's own connections
            parameters | mapping | | reload | of `postgresql.conf`; some wait for a restart of PostgreSQL
            parameters_primary | mapping | | reload | merged over them while it is primary
            parameters_replica | mapping | | reload | likewise, standby
            parameters_standby_leader | mapping | | reload | likewise, leader of a standby cluster
            pg_hba | lines | | reload | all of `pg_hba.conf`; without it the file stays as it is
            pg_hba_primary | lines | | reload | instead of it while it is primary
            pg_hba_replica | lines | | reload | likewise, standby
            pg_hba_standby_leader | lines | | reload | likewise, leader of a standby cluster
            pg_ident | lines | | reload | all of `pg_ident.conf`; without it the file stays as it is
            pg_ident_primary | lines | | reload | instead of it while it is primary
            pg_ident_replica | lines | | reload | likewise, standby
            pg_ident_standby_leader | lines | | reload | likewise, leader of a standby cluster
            custom_conf | file | | reload | a configuration that is used instead of `postgresql.base.conf`
            recovery_conf | mapping | | reload | parameters of a standby, such as `restore_command`
            use_slots | boolean | on | once | each member has a replication slot; in the dynamic configuration only
            use_pg_rewind | boolean | off | reload | a former primary is rewound rather than copied
            rewind | options | | reload | options of `pg_rewind`
            remove_data_directory_on_rewind_failure | boolean | off | reload | copy it anew if the rewind fails
            remove_data_directory_on_diverged_timelines | boolean | off | reload | copy it anew instead of a rewind
            create_replica_methods | texts | basebackup | copy | ways to copy a member, in order ([replica-creation.md](replica-creation.md))
            create_replica_method | texts | | copy | older name of the same
            basebackup | options | | copy | options of `pg_basebackup`
            callbacks | section | | each | commands that are run at an event, with its name, the role and the cluster
            pre_promote | text | | reload | a command; if it fails this member is not promoted
            before_stop | text | | reload | a command that is run before PostgreSQL is stopped
            pg_ctl_timeout | integer 0.. s | 60 | reload | how long a start may take
            use_unix_socket | boolean | off | reload | for the daemon's own connections
            use_unix_socket_repl | boolean | off | reload | likewise, for replication commands
            krbsrvname | text | | reload | service name of Kerberos
            """;

    /** Names that a former version of the peer gave to parts of {@code authentication}. */
    private static final String OLD =
            """
            name | text | | restart | older place of `name`
            replication | any | | reload | older place of `authentication.replication`
            superuser | any | | reload | older place of `authentication.superuser`
            pg_rewind | any | | reload | older place of `authentication.rewind`; turns `use_pg_rewind` on
            """;

    private static final String PROGRAMS =
            """
            pg_ctl | text | pg_ctl | reload |
            initdb | text | initdb | reload |
            pg_controldata | text | pg_controldata | reload |
            pg_basebackup | text | pg_basebackup | reload |
            postgres | text | postgres | reload |
            pg_isready | text | pg_isready | reload |
            pg_rewind | text | pg_rewind | reload |
            """;

    private static final String ACCOUNTS =
            """
            superuser | section | | each | the daemon's own connections
            replication | section | | each | replication and copies
            rewind | section | | each | `pg_rewind`; without it the superuser
            """;

    private static final String ACCOUNT =
            """
            username | text | | reload | the role
            password | secret | | reload | on one line
            sslmode | word disable allow prefer require verify-ca verify-full | prefer | reload | as libpq takes it, like all below
            sslcert | text | | reload | client certificate
            sslkey | text | | reload | its key
            sslpassword | secret | | reload | of that key
            sslrootcert | text | | reload | authorities of the server's certificate; `system`: those of the machine
            sslcrl | text | | reload | file with a list of revoked certificates
            sslcrldir | text | | reload | folder of such files, named by `openssl rehash`
            gssencmode | word disable prefer require | prefer | reload | encryption by GSSAPI
            channel_binding | word disable prefer require | prefer | reload | has no meaning on a Unix socket
            sslnegotiation | word postgres direct | postgres | reload | `direct`: TLS from the first byte
            """;

    private static final String CALLBACKS =
            """
            on_start | text | | reload | PostgreSQL has started
            on_stop | text | | reload | it has stopped
            on_restart | text | | reload | it was restarted
            on_reload | text | | reload | its configuration was reloaded
            on_role_change | text | | reload | it became primary or standby
            """;

    private PostgresTables() {}

    static void addTo(Map<String, String> tables, String path) {
        tables.put(path, OWN + SHARED + OLD);
        tables.put(path + ".bin_name", PROGRAMS);
        tables.put(path + ".authentication", ACCOUNTS);
        for (String role : new String[] {"superuser", "replication", "rewind"}) {
            tables.put(path + ".authentication." + role, ACCOUNT);
        }
        tables.put(path + ".callbacks", CALLBACKS);
    }
}
