# Generated from cluster.yml; make changes there. Checksum: bea099b7
scope: throwaway
name: pg2
site: west
restapi:
  authentication:
    password: 9dd85de80f4a239325248264509f8badf9ae8231750ef58f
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
      password: c1d6cba1fdbf5e10e8390d2dc50d0997fa89b4f2d867afc7
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: replicator
    rewind:
      password: 48d5224f8e9c280f2e56acc0c21fa6df428e8cbb3b84fdca
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: rewind_user
    superuser:
      password: c0d8f260a5d9447969121d39ccbef881716e12bb2620eeae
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
