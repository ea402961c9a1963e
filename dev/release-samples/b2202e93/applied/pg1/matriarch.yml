# Generated from cluster.yml; make changes there. Checksum: 93671d0c
scope: throwaway
name: pg1
restapi:
  authentication:
    password: d5654e2a6c5446ec7c94459d0d9af02487831faacc47b11f
    username: admin
  cafile: /etc/matriarch/ca.crt
  certfile: /etc/matriarch/member.pem
  connect_address: node11:8008
  listen: '*:8008'
ctl:
  cacert: /etc/matriarch/ca.crt
  certfile: /etc/matriarch/member.pem
  members:
  - https://node11:8008
  - https://node12:8008
  - https://node13:8008
bootstrap:
  dcs:
    crash_handover: true
    postgresql:
      parameters:
        log_autovacuum_min_duration: 10s
        log_checkpoints: 'on'
        log_line_prefix: '%m [%p] %q%u@%d '
        log_lock_waits: 'on'
        log_min_duration_statement: 1s
        log_temp_files: 10MB
        password_encryption: scram-sha-256
      pg_hba:
      - local all all peer
      - local replication all peer
      - hostssl all,replication postgres samehost scram-sha-256
      - hostssl all,replication postgres all scram-sha-256 clientcert=verify-ca
      - hostssl replication all all scram-sha-256
      - hostssl all all all scram-sha-256
      use_pg_rewind: true
    short_ttl: 10
    synchronous_mode: true
  initdb:
  - encoding: UTF8
  - locale: C.UTF-8
  - data-checksums
  - auth-local: peer
  - auth-host: scram-sha-256
postgresql:
  archive_stall_timeout: 2
  authentication:
    replication:
      password: 9c9d8685ddda2a5f6b09b3627c9a304c61846127fdac1ddb
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: replicator
    rewind:
      password: 46b9e8f9ade95389a80d0cb5ce2ac83f8f7e7d688196018d
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: rewind_user
    superuser:
      password: ccbc0187453107c5628accd07c2425b44143d491606966e8
      sslcert: /etc/matriarch/member.pem
      sslkey: /etc/matriarch/member.pem
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: postgres
  auto_tune: true
  basebackup:
    checkpoint: fast
  bin_dir: /usr/lib/postgresql/15/bin
  connect_address: node11:5432
  data_dir: /var/lib/postgresql/throwaway
  listen: '*:5432'
  parameters:
    archive_command: pgbackrest --config=/etc/matriarch/backup-throwaway/pgbackrest.conf --stanza=throwaway archive-push %p
    archive_mode: 'on'
    archive_timeout: 60s
    ssl: 'on'
    ssl_ca_file: /etc/matriarch/ca.crt
    ssl_cert_file: /etc/matriarch/member.pem
    ssl_key_file: /etc/matriarch/member.pem
  recovery_conf:
    restore_command: pgbackrest --config=/etc/matriarch/backup-throwaway/pgbackrest.conf --stanza=throwaway --io-timeout=5 archive-get %f %p
  virtual_ip: 10.77.0.100
raft:
  bind_addr: 0.0.0.0:2222
  cafile: /etc/matriarch/ca.crt
  certfile: /etc/matriarch/member.pem
  data_dir: /var/lib/matriarch/raft
  partner_addrs:
  - node12:2222
  - node13:2222
  self_addr: node11:2222
restore:
  backup_max_age: 172800
  backup_retention: 604800
  command: pgbackrest --config=/etc/matriarch/backup-throwaway/pgbackrest.conf
  test_interval: 604800
  tool: pgbackrest
