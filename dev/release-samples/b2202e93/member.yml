# The local configuration of every sample. Many values are in an unusual form on purpose.
scope: 2024
namespace: /db
name: replaced-by-the-environment
site: east
log:
  level: info
  file_num: '7'
restapi:
  listen: 127.0.0.1:8001
  authentication: &operator {username: operator, password: 1234}
  allowlist_include_members: 'Yes'
  allowlist: 127.0.0.1, 192.0.2.0/24
ctl:
  authentication: *operator
raft:
  data_dir: /var/tmp/sample/raft
restore:
  tool: command
  command: /var/tmp/sample/restore-backup
  restore_command: cp /var/tmp/sample/archive/%f %p
watchdog:
  mode: off
tags:
  clonefrom: yes
  nofailover: 0
  failover_priority: '2'
  rack: 010
  since: 2024-01-02
postgresql:
  listen: 127.0.0.1:5001
  data_dir: /var/tmp/sample/pg1/data
  bin_dir: /var/tmp/sample/old/bin
  authentication:
    superuser: &password {username: postgres, password: 'p:#1'}
    replication: {<<: *password, username: replicator}
  callbacks: {on_major_upgrade: /bin/true}
  basebackup: {checkpoint: fast}
  parameters:
    archive_mode: on
    archive_command: cp %p /var/tmp/sample/archive/%f
    unix_socket_directories: /var/tmp/sample
    work_mem: 2MB
    work_mem: 3MB
    max_connections: 999
bootstrap:
  initdb: [encoding: UTF8, locale: C, data-checksums, no-sync]
  dcs:
    ttl: '60'
    loop_wait: 2.0
    retry_timeout: 20
    maximum_lag_on_failover: 2_000
    master_start_timeout: 1:30
    member_slots_ttl: 2h
    synchronous_mode: 'on'
    failsafe_mode: 1
    slots:
      as_null:
      as_zero: 0
      as_false: no
      as_text: ''
      as_list: []
      as_mapping: {}
      changes: {database: postgres, plugin: pgoutput}
    ignore_slots:
    - {name: foreign}
    postgresql:
      use_pg_rewind: 'true'
      pg_hba:
      - local all all trust
      - host all all 127.0.0.1/32 scram-sha-256
      - host replication replicator 127.0.0.1/32 scram-sha-256
      parameters:
        max_connections: '40'
        wal_level: LOGICAL
        shared_buffers: 16MB
        work_mem: 1MB
        log_checkpoints: no
        random_page_cost: 1.5
        log_line_prefix: ''
        search_path: [app, public]
        temp_buffers:
