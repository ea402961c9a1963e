# A member that uses a PostgreSQL database as its DCS. That database must not be part of the cluster that this member manages.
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
postgresql:
  listen: 127.0.0.1:5433
  data_dir: /var/lib/postgresql/batman
  bin_dir: /usr/lib/postgresql/15/bin
