# Written by matriarchctl apply; do not edit it.
# The section "bootstrap" of cluster.yml, as far as it was applied.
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
