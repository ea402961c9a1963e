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
  certfile: /etc/matriarch-tls/tls.crt
  keyfile: /etc/matriarch-tls/tls.key
ctl:
  # No certificate can name the Pod IPs, so only the CA is verified. The password goes to no other server.
  cacert: /etc/matriarch-tls/ca.crt
  insecure: true
  # All members. If Kubernetes has lost the cluster's state, a Pod without data waits for them and creates no empty database.
  members: ['https://demo-0.demo-members:8008', 'https://demo-1.demo-members:8008', 'https://demo-2.demo-members:8008']
bootstrap:
  # Used only when the cluster is created. Later, use "matriarchctl edit-config".
  dcs:
    # A commit is acknowledged only when a replica has it. With fewer than three members, turn strict mode off.
    synchronous_mode: true
    synchronous_mode_strict: true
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
    # Members connect to Pod IPs, which no certificate can name. So they check that it is the cluster's own certificate.
    superuser: {username: postgres, sslmode: verify-ca, sslrootcert: /etc/matriarch-tls/ca.crt}
    replication: {username: replicator, sslmode: verify-ca, sslrootcert: /etc/matriarch-tls/ca.crt}
    rewind: {username: rewind_user, sslmode: verify-ca, sslrootcert: /etc/matriarch-tls/ca.crt}
  pg_hba:
    - local all all peer
    - hostssl replication replicator all scram-sha-256
    - hostssl all all all scram-sha-256
  parameters:
    password_encryption: scram-sha-256
    ssl: 'on'
    ssl_cert_file: /etc/matriarch-tls/tls.crt
    ssl_key_file: /etc/matriarch-tls/tls.key
