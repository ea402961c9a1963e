# Generated from cluster.yml; make changes there. Checksum: 935fc708
scope: throwaway
ctl:
  authentication:
    password: 9dd85de80f4a239325248264509f8badf9ae8231750ef58f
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
