# Generated from cluster.yml; make changes there. Checksum: dc1de115
scope: throwaway
ctl:
  authentication:
    password: d5654e2a6c5446ec7c94459d0d9af02487831faacc47b11f
    username: admin
  cacert: /var/tmp/sample/applied/ca.crt
  certfile: /var/tmp/sample/applied/matriarchctl.pem
  members:
  - https://node11:8008
  - https://node12:8008
  - https://node13:8008
raft:
  cafile: /var/tmp/sample/applied/ca.crt
  certfile: /var/tmp/sample/applied/matriarchctl.pem
  partner_addrs:
  - node11:2222
  - node12:2222
  - node13:2222
