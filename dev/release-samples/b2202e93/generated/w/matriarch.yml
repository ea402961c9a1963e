# Generated from cluster.yml; make changes there. Checksum: 730e6a38
scope: throwaway
name: w
site: north
raft:
  cafile: /etc/matriarch/ca.crt
  certfile: /etc/matriarch/member.pem
  data_dir: /var/lib/matriarch/raft
  partner_addrs:
  - 127.0.0.11:2222
  - 127.0.0.12:2222
  self_addr: 127.0.0.13:2222
