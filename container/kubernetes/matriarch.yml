# The settings that all members share. Names, addresses and passwords come from the environment; see statefulset.yaml.
scope: demo
kubernetes:
  labels: {application: matriarch}
  use_endpoints: true
  ports:
    - {name: postgresql, port: 5432}
restapi:
  listen: 0.0.0.0:8008
  authentication: {username: admin}
bootstrap:
  # Used only when the cluster is created. Later, use "matriarchctl edit-config".
  dcs:
    # The primary keeps accepting writes while the API server is down, as long as it reaches all members.
    failsafe_mode: true
    postgresql:
      use_pg_rewind: true
  initdb:
    - encoding: UTF8
    - locale: C.UTF-8
    - data-checksums
postgresql:
  listen: 0.0.0.0:5432
  # A subdirectory, because the root of the volume belongs to root. The image repairs the permissions of this path only.
  data_dir: /pgdata/data
  basebackup: {checkpoint: fast}
  authentication:
    superuser: {username: postgres}
    replication: {username: replicator}
    rewind: {username: rewind_user}
  pg_hba:
    - local all all peer
    - host replication replicator all scram-sha-256
    - host all all all scram-sha-256
  parameters:
    password_encryption: scram-sha-256
