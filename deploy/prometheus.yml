# Scrapes the cluster of ./apex up:
#   prometheus --config.file=deploy/prometheus.yml --web.listen-address=127.0.0.1:9090
global:
  scrape_interval: 5s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: apexkv # one job for each cluster
    # For ./apex up --secure, after ./apex user add prometheus --role monitor > .apex/prometheus.token:
    # scheme: https
    # tls_config: {ca_file: ../.apex/local-tls/ca.pem}
    # authorization: {credentials_file: ../.apex/prometheus.token}
    static_configs:
      # Each node's port plus 2000. A host name must be in the node's --peers or --http-hosts.
      - targets: ["127.0.0.1:9001", "127.0.0.1:9002", "127.0.0.1:9003"]
