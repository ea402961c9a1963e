# Generated from cluster.yml; make changes there. Checksum: 31488551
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
    - 127.0.0.11:8008
    - 127.0.0.12:8008
  tls_config:
    ca_file: ca.crt
