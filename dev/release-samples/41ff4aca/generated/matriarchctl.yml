# Generated from cluster.yml; make changes there. Checksum: 14c38ee1
scope: throwaway
ctl:
  authentication:
    password: ba3b09b2c5bfe5159d756ae0f8c536fca9d1c428f0bcde04
    username: admin
  cacert: /var/tmp/sample/generated/ca.crt
  certfile: /var/tmp/sample/generated/matriarchctl.pem
  members:
  - https://127.0.0.11:8008
  - https://127.0.0.12:8008
raft:
  cafile: /var/tmp/sample/generated/ca.crt
  certfile: /var/tmp/sample/generated/matriarchctl.pem
  partner_addrs:
  - 127.0.0.11:2222
  - 127.0.0.12:2222
  - 127.0.0.13:2222
