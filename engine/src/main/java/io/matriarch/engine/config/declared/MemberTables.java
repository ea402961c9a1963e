package io.matriarch.engine.config.declared;

import java.util.Map;

/** The file of a member, without its PostgreSQL, its store and the dynamic configuration. */
final class MemberTables {
    private static final String TOP =
            """
            name | text | required | restart | name of this member; no other one of the cluster has it
            scope | text | required | restart | name of the cluster; PostgreSQL shows it as `cluster_name`
            namespace | text | /service | restart | the folder of all clusters in the store
            thread_pool_size | text | 5 | never | threads are started as they are needed
            thread_stack_size | text | 524288 | never | `-Xss` in `MATRIARCH_JAVA_OPTS` sets it
            log | section | | each | where the log goes and what it looks like
            ctl | section | | each | how this member and `matriarchctl` call the REST API of members
            restapi | section | required | each | the REST API of this member
            bootstrap | section | | each | what makes a new cluster; without it this member makes none
            consul | store | | restart | the store: [Consul](consul.md)
            etcd | store | | restart | the store: [etcd](etcd.md)
            etcd3 | store | | restart | the store: [etcd](etcd.md)
            exhibitor | store | | restart | the store: not supported, see [ZooKeeper](zookeeper.md)
            kubernetes | store | | restart | the store: [Kubernetes](kubernetes.md)
            raft | store | | restart | the store: the [embedded one](raft.md)
            zookeeper | store | | restart | the store: [ZooKeeper](zookeeper.md)
            citus | section | | each | not supported: a member with this section does not start
            postgresql | section | required | each | the PostgreSQL of this member
            watchdog | section | | each | the [device](fencing.md#the-watchdog-device) that resets the machine
            tags | section | | each | wishes of this member, shown to all; any other name may be added
            """;

    private static final String LOG =
            """
            type | word plain json | plain | reload | lines of text, or a JSON object a line
            level | word DEBUG INFO WARNING ERROR CRITICAL WARN FATAL | INFO | reload | what is less grave is not written
            traceback_level | word DEBUG ERROR | ERROR | reload | `DEBUG`: only loggers of that level write stack traces, the others one line with the reason
            format | format | %(asctime)s %(levelname)s: %(message)s | reload | see [The log](#the-log)
            dateformat | text | %Y-%m-%d %H:%M:%S | reload | of `asctime`, as `strftime` takes it; milliseconds follow only where it is not set
            static_fields | mapping | | reload | further fields of each JSON object
            max_queue_size | integer 1.. | | reload | lines that may wait to be written; those beyond are lost and counted. Without it, as many as fit into 4 MB
            dir | text | | reload | folder of `patroni.log`; without it standard error is used
            file_size | integer 1.. bytes | 25000000 | reload | a larger file becomes `patroni.log.1`
            file_num | integer 0.. | 4 | reload | how many of these are kept, one at least
            mode | integer 0..511 | | reload | access rights of the files, such as `0640`; without it the umask decides
            loggers | mapping | | reload | logger to level, such as `patroni.api: DEBUG`
            deduplicate_heartbeat_logs | boolean | on | reload | `off`: what this member does is written each `loop_wait`, also if it is what it did before
            """;

    private static final String CLIENT =
            """
            insecure | boolean | off | reload | `matriarchctl` does not check certificates
            members | texts | | reload | addresses of members that `matriarchctl` asks before the store; `https://` in front where they speak TLS
            cacert | file | | reload | authorities of the members' certificates; without it `restapi.cafile`
            certfile | file | | reload | own certificate
            keyfile | file | | reload | its key, if that is in another file
            keyfile_password | secret | | reload | of that key
            authentication | section | | each | login at other members; without it `restapi.authentication`
            auth | secret | | reload | the same as `user:password`
            """;

    private static final String RESTAPI =
            """
            listen | address | required | reload | where it listens; no host or `*` means every address
            connect_address | address | | reload | where others reach it; without it `listen`
            authentication | section | | each | login for all requests that change something
            auth | secret | | reload | the same as `user:password`
            certfile | file | | reload | own certificate; turns TLS on
            keyfile | file | | reload | its key, if that is in another file
            keyfile_password | secret | | reload | of that key
            cafile | file | | reload | authorities of the clients' certificates
            ciphers | text | | reload | as OpenSSL names them
            verify_client | word none optional required | none | reload | `optional`: a certificate for requests that change something; `required`: for all
            allowlist | texts | | reload | hosts and networks that may send such requests; without it all
            allowlist_include_members | boolean | off | reload | members may, too
            http_extra_headers | mapping | | reload | headers added to answers
            https_extra_headers | mapping | | reload | likewise with TLS, where they win
            server_tokens | word original productonly minimal | original | reload | what the header `Server` says
            request_queue_size | integer 0..4096 | 1024 | restart | connections that wait to be accepted
            thread_pool_size | integer 1.. | 5 | restart | requests that may wait for the store at the same time; all others need no thread
            """;

    private static final String LOGIN =
            """
            username | text | | reload | needs a password
            password | secret | | reload | needs a username
            """;

    private static final String BOOTSTRAP =
            """
            dcs | section | | founding | the first dynamic configuration; later it is changed by `matriarchctl edit-config`
            method | text | initdb | founding | name of a section beside this one, with a `command` that makes the data ([backups.md](backups.md))
            initdb | options | | founding | options of `initdb`
            pg_hba | lines | | founding | lines added to `pg_hba.conf`
            post_bootstrap | text | | founding | a command that is run when the first server runs
            post_init | text | | founding | older name of `post_bootstrap`
            users | any | | founding | not supported: create roles in `post_bootstrap`
            """;

    private static final String CITUS =
            """
            group | integer 0.. | | each |
            database | text | | each |
            """;

    private static final String WATCHDOG =
            """
            mode | word automatic auto required require off disable disabled | automatic | reload | `required`: this member leads only with a device
            device | text | /dev/watchdog | reload | its path
            safety_margin | integer -1.. s | 5 | reload | between the reset and the end of the lease; -1 = half of the lease
            driver | word default testing | default | reload | `testing`: the device is any file
            """;

    private static final String TAGS =
            """
            nofailover | boolean | off | reload | never becomes leader
            failover_priority | integer | 1 | reload | of members with the same WAL the highest wins; 0 = `nofailover`
            noloadbalance | boolean | off | reload | `/replica` answers 503
            clonefrom | boolean | off | reload | new members prefer to copy this one
            nosync | boolean | off | reload | commits never wait for this one
            sync_priority | integer | 1 | reload | commits wait for the highest first; 0 = `nosync`
            replicatefrom | text | | reload | member whose WAL this one takes instead of the leader's
            nostream | boolean | off | reload | a standby that lives from the archive alone, and has no slots anywhere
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
        tables.put("watchdog", WATCHDOG);
        tables.put("tags", TAGS);
    }
}
