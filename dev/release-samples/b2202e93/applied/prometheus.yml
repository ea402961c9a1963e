# Generated from cluster.yml; make changes there. Checksum: 992c3ad1
global:
  evaluation_interval: 15s
  scrape_interval: 15s
rule_files:
- alarms.yml
scrape_configs:
- job_name: matriarch
  scheme: https
  static_configs:
  - targets:
    - node11:8008
    - node12:8008
    - node13:8008
  tls_config:
    ca_file: ca.crt
