# Generated from cluster.yml; make changes there.
scope: throwaway
ctl:
  cacert: /etc/matriarch/backup-throwaway/cluster-ca.crt
  members:
  - https://node11:8008
  - https://node12:8008
  - https://node13:8008
