# Generated from cluster.yml; make changes there. Checksum: 2e25b148
scope: throwaway
ctl:
  authentication:
    password: fc1eca3aca899460ed0c3793302c2121c5893bed8bce456a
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
