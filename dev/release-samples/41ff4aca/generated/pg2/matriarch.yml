# Generated from cluster.yml; make changes there. Checksum: dc9d58ae
scope: throwaway
name: pg2
site: west
restapi:
  authentication:
    password: ba3b09b2c5bfe5159d756ae0f8c536fca9d1c428f0bcde04
    username: admin
  cafile: /etc/matriarch/ca.crt
  certfile: /etc/matriarch/member.pem
  connect_address: 127.0.0.12:8008
  listen: 127.0.0.12:8008
ctl:
  cacert: /etc/matriarch/ca.crt
  certfile: /etc/matriarch/member.pem
  members:
  - https://127.0.0.11:8008
  - https://127.0.0.12:8008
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
    synchronous_cross_site: prefer_remote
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
      password: c84903ff45386e3d4cc379c67fd89e80cdc75b8499f9f5ec
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: replicator
    rewind:
      password: 0018b4245b7db5b33b76ef1416b5eb012ae93a626c218a4f
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: rewind_user
    superuser:
      password: 78fc6c1076821cd93fbe9ae3e556312f49c5b560c688fadd
      sslcert: /etc/matriarch/member.pem
      sslkey: /etc/matriarch/member.pem
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: postgres
  auto_tune: true
  basebackup:
    checkpoint: fast
  bin_dir: /var/tmp/sample/old/bin
  connect_address: 127.0.0.12:5432
  data_dir: /var/lib/postgresql/throwaway
  listen: 127.0.0.12:5432
  parameters:
    ssl: 'on'
    ssl_ca_file: /etc/matriarch/ca.crt
    ssl_cert_file: /etc/matriarch/member.pem
    ssl_key_file: /etc/matriarch/member.pem
raft:
  cafile: /etc/matriarch/ca.crt
  certfile: /etc/matriarch/member.pem
  data_dir: /var/lib/matriarch/raft
  partner_addrs:
  - 127.0.0.11:2222
  - 127.0.0.13:2222
  self_addr: 127.0.0.12:2222
