scope: throwaway
ctl:
  authentication:
    password: 976fd265e18facf5b234137017b01a5acdfc584e49e73323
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
