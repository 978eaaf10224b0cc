# Three nodes, Prometheus and Grafana on one machine (docs/guides/deploy.md):
#   docker compose -f deploy/compose.yaml up --build --wait
# Prometheus and Grafana ask for no password, so all ports are published on 127.0.0.1 only.
name: apexkv

x-node: &node
  image: apexkv
  pull_policy: never
  environment:
    APEX_NODE_PORT: "7001"
    APEX_NODE_PEERS: node1:7001:1,node2:7001:2,node3:7001:3
    APEX_NODE_MEMORY: 512m
    APEX_NODE_CLUSTER_KEY: /key/cluster-key
    APEX_NODE_SECURE: "true"
    APEX_NODE_TLS_CERT: /key/node.pem
    APEX_NODE_TLS_KEY: /key/node-key.pem
    APEX_NODE_TLS_CLIENT_CA: /key/ca.pem
    APEX_CLUSTER_KEY: /key/cluster-key
  depends_on:
    key:
      condition: service_completed_successfully
  restart: unless-stopped
  stop_grace_period: 15s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

services:
  # Builds the image, and makes the cluster key and the certificates once.
  key:
    image: apexkv
    pull_policy: build
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    entrypoint: [sh, -c]
    command: ["test -s ca.pem || apex certs /data --hosts node1,node2,node3,localhost,127.0.0.1"]
    volumes: ["key:/data"]
    healthcheck:
      disable: true

  node1:
    <<: *node
    command: [--id, "1"]
    ports: ["127.0.0.1:7001:7001", "127.0.0.1:9001:9001"]
    volumes: ["node1:/data", "key:/key:ro"]
  node2:
    <<: *node
    command: [--id, "2"]
    ports: ["127.0.0.1:7002:7001", "127.0.0.1:9002:9001"]
    volumes: ["node2:/data", "key:/key:ro"]
  node3:
    <<: *node
    command: [--id, "3"]
    ports: ["127.0.0.1:7003:7001", "127.0.0.1:9003:9001"]
    volumes: ["node3:/data", "key:/key:ro"]

  prometheus:
    image: docker.io/prom/prometheus:v3.5.0
    user: "10001:65534" # the owner of the keys, and the group of its own data
    depends_on:
      key:
        condition: service_completed_successfully
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - key:/key:ro
      - ./compose/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./alerts.yml:/etc/prometheus/alerts.yml:ro

  grafana:
    image: docker.io/grafana/grafana:12.1.0
    ports: ["127.0.0.1:3000:3000"]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/apexkv.json
    volumes:
      - ./compose/grafana-datasource.yml:/etc/grafana/provisioning/datasources/apexkv.yml:ro
      - ./compose/grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/apexkv.yml:ro
      - ./grafana-dashboard.json:/etc/grafana/dashboards/apexkv.json:ro

volumes:
  key:
  node1:
  node2:
  node3:
