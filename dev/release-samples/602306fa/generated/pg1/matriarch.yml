scope: throwaway
name: pg1
site: east
restapi:
  authentication:
    password: 976fd265e18facf5b234137017b01a5acdfc584e49e73323
    username: admin
  cafile: /etc/matriarch/ca.crt
  certfile: /etc/matriarch/member.pem
  connect_address: 127.0.0.11:8008
  listen: 127.0.0.11:8008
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
        password_encryption: scram-sha-256
      pg_hba:
      - local all all peer
      - local replication all peer
      - hostssl replication all all scram-sha-256
      - hostssl all all all scram-sha-256
      use_pg_rewind: true
    short_ttl: 10
    synchronous_cross_site: prefer_remote
    synchronous_mode: true
  initdb:
  - encoding: UTF8
  - data-checksums
  - auth-local: peer
  - auth-host: scram-sha-256
postgresql:
  authentication:
    replication:
      password: fa442999eaede6bf6519b63bebf08e5e986a20a5e897f361
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: replicator
    rewind:
      password: 0f7cbeff763dd873882c0ffd9bec7cef6882a9fc402979a8
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: rewind_user
    superuser:
      password: ba44b89ad2508387fbac3c55820e673e603c7adc0e560307
      sslmode: verify-full
      sslrootcert: /etc/matriarch/ca.crt
      username: postgres
  basebackup:
    checkpoint: fast
  bin_dir: /var/tmp/sample/old/bin
  connect_address: 127.0.0.11:5432
  data_dir: /var/lib/postgresql/throwaway
  listen: 127.0.0.11:5432
  parameters:
    ssl: 'on'
    ssl_cert_file: /etc/matriarch/member.pem
    ssl_key_file: /etc/matriarch/member.pem
raft:
  cafile: /etc/matriarch/ca.crt
  certfile: /etc/matriarch/member.pem
  data_dir: /var/lib/matriarch/raft
  partner_addrs:
  - 127.0.0.12:2222
  - 127.0.0.13:2222
  self_addr: 127.0.0.11:2222
