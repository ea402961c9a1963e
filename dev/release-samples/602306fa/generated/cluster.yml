# "matriarchctl generate member" and "generate certificates" read this file. The daemons do not.
# Update it when you change a password or bin_dir, or remove a member.
client_hosts:
- db.invalid
cluster: throwaway
config_dir: /etc/matriarch
dcs: raft
members:
- host: 127.0.0.11
  name: pg1
  postgres_port: 5432
  raft_port: 2222
  rest_port: 8008
  site: east
  witness: false
- host: 127.0.0.12
  name: pg2
  postgres_port: 5432
  raft_port: 2222
  rest_port: 8008
  site: west
  witness: false
- host: 127.0.0.13
  name: w
  postgres_port: 5432
  raft_port: 2222
  rest_port: 8008
  site: north
  witness: true
settings:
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
        username: replicator
      rewind:
        password: 0f7cbeff763dd873882c0ffd9bec7cef6882a9fc402979a8
        username: rewind_user
      superuser:
        password: ba44b89ad2508387fbac3c55820e673e603c7adc0e560307
        username: postgres
    basebackup:
      checkpoint: fast
    bin_dir: /var/tmp/sample/old/bin
    data_dir: /var/lib/postgresql/throwaway
  restapi:
    authentication:
      password: 976fd265e18facf5b234137017b01a5acdfc584e49e73323
      username: admin
