# Scrapes the nodes of compose.yaml. They accept these host names, because their --peers has them.
global:
  scrape_interval: 5s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: apexkv
    scheme: https
    tls_config: {ca_file: /key/ca.pem, cert_file: /key/prometheus.pem, key_file: /key/prometheus-key.pem}
    static_configs:
      - targets: ["node1:9001", "node2:9001", "node3:9001"]
