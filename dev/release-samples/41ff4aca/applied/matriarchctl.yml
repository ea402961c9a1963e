# Generated from cluster.yml; make changes there. Checksum: 5afde69b
scope: throwaway
ctl:
  authentication:
    password: a67838086c62e6b02eb12e64b8164dba5712d4c3e6b6b7eb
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
