# To change a setting or a member, edit this file and run "matriarchctl apply" on this directory.
# To use an optional section, remove the "#" from its lines and put in your own values.

cluster: throwaway
dcs: raft
config_dir: /etc/matriarch

# A member can also have site, witness, postgres_port, rest_port, raft_port and its own settings.
members:
- name: pg1
  host: 127.0.0.11
  site: east
- name: pg2
  host: 127.0.0.12
  site: west
- name: w
  host: 127.0.0.13
  site: north
  witness: true

# Databases to create. Each owner gets a random password, in OWNER.pgpass.
#databases:
#- app
#- name: shop
#  owner: shop_admin

# An address that is always on the primary's host. The members need keepalived.
#virtual_ip: 192.0.2.100

# More names for the members' certificates, such as that of a load balancer.
client_hosts:
- db.invalid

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
        username: replicator
      rewind:
        password: 48d5224f8e9c280f2e56acc0c21fa6df428e8cbb3b84fdca
        username: rewind_user
      superuser:
        password: c0d8f260a5d9447969121d39ccbef881716e12bb2620eeae
        sslcert: /etc/matriarch/member.pem
        sslkey: /etc/matriarch/member.pem
        username: postgres
    auto_tune: true
    basebackup:
      checkpoint: fast
    bin_dir: /var/tmp/sample/old/bin
    data_dir: /var/lib/postgresql/throwaway
    parameters:
      ssl_ca_file: /etc/matriarch/ca.crt
  restapi:
    authentication:
      password: 9dd85de80f4a239325248264509f8badf9ae8231750ef58f
      username: admin
