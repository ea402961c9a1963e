scope: Name_Cluster
namespace: /db/
name: Node1
restapi:
  listen: 192.168.1.11:8008
  connect_address: 192.168.1.11:8008
etcd:
  hosts: hostname1:2379,hostname2:2379,hostname3:2379
bootstrap:
  dcs:
    ttl: 30
    loop_wait: 10
    retry_timeout: 10
    maximum_lag_on_failover: 1048576
    postgresql:
      use_pg_rewind: true
      parameters:
        autovacuum_analyze_scale_factor: 0.01
  initdb:
    - encoding: UTF8
  pg_hba:
    - host replication replicator 127.0.0.1/8 md5
    - host replication replicator 192.168.1.11 md5
    - host replication replicator 192.168.1.12 md5
    - host all all 0.0.0.0/0 md5
  users:
    admin:
      password: secret
      options: [createrole, createdb]
postgresql:
  listen: 127.0.0.1,192.168.1.11:5432
  connect_address: 192.168.1.11:5432
  data_dir: /var/lib/postgresql/14/main
  bin_dir: /usr/lib/postgresql/14/bin
  authentication:
    replication: {username: replicator, password: secret}
    superuser: {username: postgres, password: secret}
    rewind: {username: rewind_user, password: secret}
  parameters:
    unix_socket_directories: ''
tags: {nofailover: false, noloadbalance: false, clonefrom: false, nosync: false}
