# A member that uses a PostgreSQL database as its DCS. That database must not be part of the cluster that this member manages.
# It is meant for a trial on one machine. For more members, change the name, both ports, data_dir and pgpass.
scope: batman
name: node1
sql:
  hosts: [db1.example.com:5432, db2.example.com:5432]
  database: matriarch
  user: matriarch
  password: secret
  sslmode: require
restapi:
  listen: 127.0.0.1:8008
ctl:
  # List the REST API of every member. A member without data creates no database until all of them have responded.
  members: ['127.0.0.1:8008']
bootstrap:
  dcs:
    short_ttl: 10
    synchronous_mode: true
    postgresql: {use_pg_rewind: true}
  initdb:
    - encoding: UTF8
    - data-checksums
    - auth: scram-sha-256
postgresql:
  listen: 127.0.0.1:5433
  data_dir: /var/lib/postgresql/batman
  pgpass: /var/lib/postgresql/batman.pgpass
  bin_dir: /usr/lib/postgresql/15/bin
  basebackup: {checkpoint: fast}
  authentication:
    superuser: {username: postgres, password: trial-superuser}
    replication: {username: replicator, password: trial-replication}
