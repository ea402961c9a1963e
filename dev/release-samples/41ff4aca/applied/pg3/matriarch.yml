# Generated from cluster.yml; make changes there. Checksum: 1520f180
scope: throwaway
name: pg3
restapi:
  authentication:
    password: a67838086c62e6b02eb12e64b8164dba5712d4c3e6b6b7eb
    username: admin
  cafile: /etc/matriarch/ca.crt
  certfile: /etc/matriarch/member.pem
  connect_address: node13:8008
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
  authentication:
    replication:
      password: a4b828a4f0ec3b2b37126314710875b0324f2285d52d99cb
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: replicator
    rewind:
      password: 637c9459c832c7ca1b3d047236f357316955ffe14650cb76
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: rewind_user
    superuser:
      password: 9ff6d96fbc46fcc7b99d8f6dae235a1647e0343c4cfd7822
      sslcert: /etc/matriarch/member.pem
      sslkey: /etc/matriarch/member.pem
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: postgres
  auto_tune: true
  basebackup:
    checkpoint: fast
  bin_dir: /usr/lib/postgresql/15/bin
  connect_address: node13:5432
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
    restore_command: pgbackrest --config=/etc/matriarch/backup-throwaway/pgbackrest.conf --stanza=throwaway --io-timeout=1 archive-get %f %p
  virtual_ip: 10.77.0.100
raft:
  bind_addr: 0.0.0.0:2222
  cafile: /etc/matriarch/ca.crt
  certfile: /etc/matriarch/member.pem
  data_dir: /var/lib/matriarch/raft
  partner_addrs:
  - node11:2222
  - node12:2222
  self_addr: node13:2222
restore:
  backup_max_age: 172800
  command: pgbackrest --config=/etc/matriarch/backup-throwaway/pgbackrest.conf
  test_interval: 604800
  tool: pgbackrest
