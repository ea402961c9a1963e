# To change a setting or a member, edit this file and run "matriarchctl apply" on this directory.
# To use an optional section, remove the "#" from its lines and put in your own values.

cluster: throwaway
dcs: raft
config_dir: /etc/matriarch

# A member can also have site, witness, postgres_port, rest_port, raft_port and its own settings.
members:
- name: pg1
  host: node11
- name: pg2
  host: node12
- name: pg3
  host: node13

# Databases to create. Each owner gets a random password, in OWNER.pgpass.
#databases:
#- app
#- name: shop
#  owner: shop_admin

# An address that is always on the primary's host. The members need keepalived.
#virtual_ip: 192.0.2.100

# More names for the members' certificates, such as that of a load balancer.
#client_hosts:
#- db.example.com

# WAL archiving and daily backups. The members and the repository host need pgBackRest.
#backup:
#  host: backup.example.com
#  keep_days: 30

# Options of ssh, with which apply logs in to the hosts.
#ssh:
#  user: deploy

# The configuration of all members. "bootstrap.dcs" has the settings of the whole cluster, such as pg_hba.
settings:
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
    authentication:
      replication:
        password: 9c9d8685ddda2a5f6b09b3627c9a304c61846127fdac1ddb
        username: replicator
      rewind:
        password: 46b9e8f9ade95389a80d0cb5ce2ac83f8f7e7d688196018d
        username: rewind_user
      superuser:
        password: ccbc0187453107c5628accd07c2425b44143d491606966e8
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
      password: d5654e2a6c5446ec7c94459d0d9af02487831faacc47b11f
      username: admin
virtual_ip: 10.77.0.100
backup: {host: node14, keep_days: 7}
databases:
- {name: shop/eu, owner: shop admin}
