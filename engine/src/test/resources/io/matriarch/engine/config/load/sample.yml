# ---- identity -------------------------------------------------------------
scope: demo                      # same on all nodes; becomes cluster_name
namespace: /service              # prefix in etcd
name: pg1                        #node  unique per cluster, never reuse while the old one lives

# ---- logging: stderr is best under systemd ---------------------------------
log:
  type: plain                    # json for log shippers
  level: INFO
  traceback_level: ERROR
  loggers:
    patroni.postmaster: WARNING

# ---- REST API ----------------------------------------------------------------
restapi:
  listen: 0.0.0.0:8008
  connect_address: 10.0.0.11:8008   #node  reachable from the other nodes and the load balancer
  authentication:                   # protects POST/PUT/PATCH/DELETE only
    username: ha_admin
    password: "change-me"           # quote: a bare number would not validate
  allowlist: [10.0.0.0/24]          # who may send unsafe requests
  allowlist_include_members: true
  # certfile: /etc/patroni/tls/node.pem
  # keyfile: /etc/patroni/tls/node.key
  # cafile: /etc/patroni/tls/ca.pem
  # verify_client: optional         # client certificate for unsafe requests only

ctl:                                # used by the command line and for peer calls
  authentication: {username: ha_admin, password: "change-me"}
  # cacert: /etc/patroni/tls/ca.pem
  # certfile: /etc/patroni/tls/client.pem

# ---- store -------------------------------------------------------------------
etcd3:
  hosts: [10.0.0.21:2379, 10.0.0.22:2379, 10.0.0.23:2379]   # list all of them
  # protocol: https
  # cacert: /etc/patroni/tls/etcd-ca.pem
  # username: patroni
  # password: "..."

# ---- used once, when the cluster is created --------------------------------
bootstrap:
  dcs:                              # afterwards: edit-config or PATCH /config
    ttl: 30                         # rule: loop_wait + 2*retry_timeout <= ttl
    loop_wait: 10
    retry_timeout: 10
    maximum_lag_on_failover: 1048576    # bytes, no units here
    synchronous_mode: quorum        # false | true | quorum
    failsafe_mode: true             # survive an etcd outage if all members agree
    member_slots_ttl: 30min
    postgresql:
      use_pg_rewind: true           # needs checksums or wal_log_hints
      use_slots: true
      parameters:                   # same on all nodes
        max_connections: 200        # cluster-wide parameters can only be set here
        max_worker_processes: 16
        wal_level: logical
        wal_log_hints: "on"         # quoted, YAML would make it a boolean
        archive_mode: "on"
        archive_command: "pgbackrest --stanza=demo archive-push %p"
      recovery_conf:
        restore_command: "pgbackrest --stanza=demo archive-get %f %p"
      pg_hba:
      - local all all peer
      - hostssl replication replicator 10.0.0.0/24 scram-sha-256
      - host replication replicator 10.0.0.0/24 scram-sha-256
      - host all all 10.0.0.0/24 scram-sha-256
  initdb:
  - encoding: UTF8
  - locale: C.UTF-8
  - data-checksums

# ---- local PostgreSQL --------------------------------------------------------
postgresql:
  listen: 10.0.0.11,127.0.0.1:5432  #node  comma list, one port
  connect_address: 10.0.0.11:5432   #node
  data_dir: /var/lib/postgresql/17/demo
  bin_dir: /usr/lib/postgresql/17/bin
  pgpass: /var/lib/postgresql/.pgpass_patroni
  authentication:                   # same on all nodes
    superuser:   {username: postgres,   password: "change-me"}
    replication: {username: replicator, password: "change-me"}
    rewind:      {username: rewinder,   password: "change-me"}
  parameters:                       # only this node; overrides the dynamic ones
    unix_socket_directories: /var/run/postgresql
    shared_buffers: 4GB
  create_replica_methods: [pgbackrest, basebackup]
  pgbackrest:
    command: /usr/bin/pgbackrest --stanza=demo --delta restore
    keep_data: true
    no_params: true
  basebackup:
  - checkpoint: fast
  - max-rate: 100M
  callbacks:
    on_role_change: /etc/patroni/on_role_change.sh   # args: action role scope

# ---- hardware guard ------------------------------------------------------------
watchdog:
  mode: automatic                   # required = no leadership without it
  device: /dev/watchdog
  safety_margin: 5

# ---- per-node wishes ------------------------------------------------------------
tags:
  failover_priority: 1              # do not combine with nofailover
  noloadbalance: false
  clonefrom: true
  # zone: a                         # own tags: GET /replica?tag_zone=a
