# The source of the members' files. After a change, run "matriarchctl apply" on this directory.
# "bootstrap" counts only for the first start. After that, use "matriarchctl edit-config".
client_hosts: []
cluster: throwaway
config_dir: /etc/matriarch
dcs: raft
members:
- host: node11
  name: pg1
  postgres_port: 5432
  raft_port: 2222
  rest_port: 8008
  witness: false
- host: node12
  name: pg2
  postgres_port: 5432
  raft_port: 2222
  rest_port: 8008
  witness: false
- host: node13
  name: pg3
  postgres_port: 5432
  raft_port: 2222
  rest_port: 8008
  witness: false
settings:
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
        username: replicator
      rewind:
        password: 637c9459c832c7ca1b3d047236f357316955ffe14650cb76
        username: rewind_user
      superuser:
        password: 9ff6d96fbc46fcc7b99d8f6dae235a1647e0343c4cfd7822
        sslcert: /etc/matriarch/member.pem
        sslkey: /etc/matriarch/member.pem
        username: postgres
    auto_tune: true
    basebackup:
      checkpoint: fast
    bin_dir: /usr/lib/postgresql/15/bin
    data_dir: /var/lib/postgresql/throwaway
    parameters:
      ssl_ca_file: /etc/matriarch/ca.crt
  restapi:
    authentication:
      password: a67838086c62e6b02eb12e64b8164dba5712d4c3e6b6b7eb
      username: admin
virtual_ip: 10.77.0.100
backup: {host: node14, keep_days: 7}
databases:
- {name: shop/eu, owner: shop admin}
