package io.matriarch.engine.config.declared;

import java.util.Map;

/** A member's file, without the sections for PostgreSQL, the DCS and the dynamic configuration. */
final class MemberTables {
    private static final String TOP =
            """
            name | text | required | restart | Name of this member, unique in the cluster.
            scope | text | required | restart | Name of the cluster. PostgreSQL shows it as `cluster_name`.
            namespace | text | /service | restart | Prefix of the keys of all clusters in the DCS.
            site | text | | restart | The availability zone or data center of this member. See [sites](sites.md).
            thread_pool_size | text | 5 | never | Threads are started on demand.
            thread_stack_size | text | 524288 | never | Set `-Xss` in `MATRIARCH_JAVA_OPTS` instead.
            log | section | | each | Log destination, level and format.
            ctl | section | | each | How this member and `matriarchctl` connect to the REST API of members.
            restapi | section | required | each | REST API of this member.
            bootstrap | section | | each | How to create a new cluster. A member without this section never bootstraps one.
            consul | store | | restart | Use [Consul](consul.md) as the DCS.
            etcd | store | | restart | Use [etcd](etcd.md) as the DCS. Unlike in Patroni, this section also uses the v3 API.
            etcd3 | store | | restart | Use [etcd](etcd.md) as the DCS.
            exhibitor | store | | restart | Not supported. Use [ZooKeeper](zookeeper.md) directly.
            kubernetes | store | | restart | Use [Kubernetes](kubernetes.md) as the DCS.
            raft | store | | restart | Use [embedded Raft](raft.md) as the DCS.
            zookeeper | store | | restart | Use [ZooKeeper](zookeeper.md) as the DCS.
            citus | section | | each | Not supported. A member with this section does not start.
            postgresql | section | required | each | PostgreSQL server of this member.
            poolers | section | | each | [PgBouncer instances](poolers.md) to pause during a planned change of primary.
            restore | section | | each | Backup tool for [`matriarchctl restore`](backups.md).
            watchdog | section | | each | [Watchdog device](fencing.md) that resets the node if it hangs.
            tags | section | | each | Tags of this member, visible to all members. You can add your own.
            """;

    private static final String LOG =
            """
            type | word plain json | plain | reload | Plain text, or one JSON object per line.
            level | word DEBUG INFO WARNING ERROR CRITICAL WARN FATAL | INFO | reload | Lowest level that is logged.
            traceback_level | word DEBUG ERROR | ERROR | reload lenient | With `DEBUG`, only loggers at level `DEBUG` write stack traces. The others write one line with the cause.
            format | format | %(asctime)s %(levelname)s: %(message)s | reload lenient | Fields of a log line. See [Log format](#log-format).
            dateformat | text | %Y-%m-%d %H:%M:%S | reload lenient | `strftime` format of `asctime`. If it is not set, milliseconds are appended.
            static_fields | mapping | | reload lenient | Extra fields for each JSON object.
            max_queue_size | integer 1.. | | reload lenient | Number of lines that can wait to be written; more lines are dropped and counted. The default is as many as fit in 4 MB.
            dir | text | | reload | Directory for the log file `patroni.log`. The default is to log to standard error.
            file_size | integer 1.. bytes | 25000000 | reload advisory | Size at which the log file is rotated to `patroni.log.1`.
            file_num | integer 0.. | 4 | reload advisory | Number of rotated log files to keep. At least one is kept.
            mode | integer 0..511 | | reload lenient | Permissions of the log files, such as `0640`. The default follows the umask.
            loggers | mapping | | reload | Levels of individual loggers, such as `patroni.api: DEBUG`.
            deduplicate_heartbeat_logs | boolean | on | reload lenient | With `off`, the member logs its status every `loop_wait` seconds, even if it has not changed.
            """;

    private static final String CLIENT =
            """
            insecure | boolean | off | reload | `matriarchctl` does not verify the host names in the certificates of members, and [their CA only to protect credentials](security.md#verification-of-members).
            members | texts | | reload | REST API addresses that `matriarchctl` tries before the DCS. Add `https://` for TLS.
            cacert | file | | reload | CA certificates to verify members with. The default is `restapi.cafile`.
            certfile | file | | reload | Client certificate.
            keyfile | file | | reload | Private key, if it is not in `certfile`.
            keyfile_password | secret | | reload | Password of the private key.
            authentication | section | | each | Credentials for the REST API of members. The default is `restapi.authentication`.
            auth | secret | | reload | Old form of `authentication`: `user:password`.
            """;

    private static final String RESTAPI =
            """
            listen | address | required | reload bind port=8008 | Address on which the REST API listens. An empty host or `*` means all addresses.
            connect_address | address | | reload port=8008 | Address at which members and `matriarchctl` reach this REST API. The default is `listen`.
            authentication | section | | each | Credentials required for [protected requests](security.md), such as a switchover.
            auth | secret | | reload | Old form of `authentication`: `user:password`.
            certfile | file | | reload false_is_unset | Server certificate. Setting it turns on TLS.
            keyfile | file | | reload | Private key, if it is not in `certfile`.
            keyfile_password | secret | | reload | Password of the private key.
            cafile | file | | reload | CA certificates to verify client certificates with.
            ciphers | text | | reload | Allowed TLS ciphers, in OpenSSL notation.
            verify_client | word none optional required | none | reload | `optional` requires a client certificate for protected requests, `required` for all requests. Set `cafile` too.
            allowlist | texts | | reload | Hosts and networks that may send protected requests. The default is all if credentials are required, and otherwise the members and loopback.
            allowlist_include_members | boolean | off | reload | Add the members of the cluster to the allowlist. Without `allowlist`, only members are allowed.
            http_extra_headers | mapping | | reload | Extra response headers.
            https_extra_headers | mapping | | reload | Extra response headers with TLS. They override `http_extra_headers`.
            server_tokens | word original productonly minimal | original | reload advisory | How much the `Server` header reveals.
            status_page | boolean | on | reload | Serve the read-only [status page](status-page.md) at `/ui`.
            handshake_timeout | integer 1..86400 s | | reload lenient | Time in which a client must complete the TLS handshake. If it is not set, only the [idle limit](rest-api.md#slow-and-idle-clients) applies.
            request_timeout | integer 1..86400 s | | reload lenient | Replaces the [time limits for slow and idle clients](rest-api.md#slow-and-idle-clients). It does not limit the processing of a request.
            request_queue_size | integer 0..4096 | 1024 | restart lenient | Number of connections that can wait to be accepted.
            thread_pool_size | integer 1.. | 5 | restart lenient | Number of requests that can wait for the DCS at the same time. Other requests are not limited by it.
            """;

    private static final String LOGIN =
            """
            username | text | | reload | User name for HTTP basic authentication. It requires `password`.
            password | secret | | reload | Password for HTTP basic authentication. It requires `username`.
            """;

    private static final String BOOTSTRAP =
            """
            dcs | section | | bootstrap | Initial dynamic configuration. After the bootstrap, change it with `matriarchctl edit-config`.
            method | text | initdb | bootstrap | Name of a [custom bootstrap method](custom-bootstrap.md): a section under `bootstrap` whose `command` creates the data directory.
            initdb | options | | bootstrap | Options for `initdb`, such as `data-checksums`.
            pg_hba | lines | | bootstrap | Lines to add to [the first `pg_hba.conf`](security.md#the-rules-of-a-new-cluster).
            post_bootstrap | text | | bootstrap false_is_unset | Command to run after the first server has started.
            post_init | text | | bootstrap false_is_unset | Old name of `post_bootstrap`.
            users | any | | bootstrap | Not supported. Create roles in `post_bootstrap`.
            """;

    private static final String CITUS =
            """
            group | integer 0.. | | each | Not supported.
            database | text | | each | Not supported.
            """;

    private static final String RESTORE =
            """
            tool | word pgbackrest barman command | | reload | Backup tool. With `command`, your own command restores the backup.
            command | text | | reload | The backup tool with its global options, such as `pgbackrest --config=FILE` or `ssh barman@backup barman`, or your own command. The default is `pgbackrest` or `barman`.
            name | text | | reload | pgBackRest's stanza or Barman's server. The default is `scope`.
            options | lines | | reload | More arguments for `pgbackrest restore`, `barman recover` or your own command, one in each entry.
            restore_command | text | | reload | Reads one file from the WAL archive. The default is the backup tool's own, or else the one in `postgresql.recovery_conf`.
            backup_max_age | time | 9d | reload | [Report a problem](backup-tools.md#backup-monitoring) if the newest backup is older. 0 turns the check off. The leader's value applies.
            backup_retention | time | 0 | reload | How far back the backup tool can restore. It only tells [`backup_damaged`](backup-tools.md#backup-monitoring) when the last good backup expires. 0 means unknown.
            test_interval | time | 0 | reload | How often `restore --test --if-due` runs a [restore test](backup-tools.md#scheduled-restore-tests). 0 means never. The leader's value applies.
            """;

    private static final String POOLERS =
            """
            hosts | texts | | reload | Address of each PgBouncer, as `host:port`. The default port is 6432. Use the same list on all members.
            username | text | matriarch | reload | User in PgBouncer's `admin_users`. A PostgreSQL role with the same name and password tests the route to the primary.
            password | secret | | reload | Password of that user.
            database | text | matriarch_primary | reload | Entry in PgBouncer's `[databases]` that has the host and port of the primary, and that no client uses.
            local | boolean | off | reload | The poolers in `hosts` connect only to this member's PostgreSQL, as with [a PgBouncer on each node](poolers.md#a-pgbouncer-on-each-node).
            pause_timeout | integer 1..3600 s | 5 | reload | How long open transactions may take to end. After that, a switchover or restart is refused.
            resume_timeout | integer 1..3600 s | 20 | reload | How long clients wait for the new primary. After that, the poolers are resumed anyway.
            sslmode | word disable allow prefer require verify-ca verify-full | prefer | reload | TLS mode for connections to PgBouncer, as in libpq.
            sslrootcert | file | | reload | CA certificates to verify PgBouncer with.
            """;

    private static final String WATCHDOG =
            """
            mode | word automatic auto required require off disable disabled | automatic | reload | With `required`, this member becomes the leader only if it can use the device.
            device | text | /dev/watchdog | reload | Path of the watchdog device.
            safety_margin | integer -1.. s | 5 | reload advisory | How long before the lease expires the watchdog resets the node. -1 means half of the lease.
            driver | word default testing | default | reload | With `testing`, `device` can be any file.
            """;

    private static final String TAGS =
            """
            nofailover | boolean | off | reload | Never promote this member.
            failover_priority | integer | 1 | reload | Among members with the same WAL position, the highest priority wins the election. 0 means `nofailover`.
            noloadbalance | boolean | off | reload | `/replica` returns 503, so load balancers send no reads to this member.
            clonefrom | boolean | off | reload | New members prefer this member as the source of their base backup.
            nosync | boolean | off | reload | Never use this member as a synchronous standby.
            sync_priority | integer | 1 | reload | Members with a higher priority are preferred as synchronous standbys. 0 means `nosync`.
            replicatefrom | text | | reload | Member to stream from instead of the leader (cascading replication).
            nostream | boolean | off | reload | Replay WAL from the archive only, without streaming. No replication slot is kept for this member.
            """;

    private MemberTables() {}

    static void addTo(Map<String, String> tables) {
        tables.put("", TOP);
        tables.put("log", LOG);
        tables.put("ctl", CLIENT);
        tables.put("ctl.authentication", LOGIN);
        tables.put("restapi", RESTAPI);
        tables.put("restapi.authentication", LOGIN);
        tables.put("bootstrap", BOOTSTRAP);
        tables.put("citus", CITUS);
        tables.put("poolers", POOLERS);
        tables.put("restore", RESTORE);
        tables.put("watchdog", WATCHDOG);
        tables.put("tags", TAGS);
    }
}
