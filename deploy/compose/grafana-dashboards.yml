apiVersion: 1
providers:
  - name: ApexKV
    type: file
    options:
      path: /etc/grafana/dashboards
