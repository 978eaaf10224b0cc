# Three nodes, Prometheus and Grafana on one machine (docs/guides/deploy.md):
#   docker compose -f deploy/compose.yaml up --build --wait
# Prometheus and Grafana ask for no password, so all ports are published on 127.0.0.1 only.
name: apexkv

x-apex: &apex
  image: apexkv
  pull_policy: never
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *apex
  environment:
    APEX_NODE_PORT: "7001"
    APEX_NODE_PEERS: node1:7001:1,node2:7001:2,node3:7001:3
    APEX_NODE_MEMORY: 512m
    APEX_NODE_CLUSTER_KEY: /key/cluster-key
    APEX_NODE_SECURE: "true"
    APEX_NODE_TLS_CERT: /key/node.pem
    APEX_NODE_TLS_KEY: /key/node-key.pem
    APEX_NODE_TLS_CLIENT_CA: /key/ca.pem
    APEX_NODE_INITIAL_USERS: client:admin,prometheus:monitor # only for a new cluster
    APEX_CLUSTER_KEY: /key/cluster-key
  depends_on:
    key:
      condition: service_completed_successfully
  restart: unless-stopped
  stop_grace_period: 15s

services:
  # Builds the image, creates the CA and the cluster key once, and renews the certificates at each start.
  # Only this service sees the CA's private key. The others get copies of the files that they need.
  key:
    <<: *apex
    pull_policy: build
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    network_mode: none
    entrypoint: [sh, -ec]
    command:
      - |
        apex certs . --hosts node1,node2,node3,localhost,127.0.0.1 --client client --client prometheus
        cp ca.pem node.pem node-key.pem cluster-key /export/node
        cp ca.pem prometheus.pem prometheus-key.pem /export/prometheus
        mkdir -p client
        cp ca.pem client.pem client-key.pem client
    volumes: ["key:/data", "node-secrets:/export/node", "prometheus-secrets:/export/prometheus"]
    healthcheck:
      disable: true

  node1:
    <<: *node
    command: [--id, "1"]
    ports: ["127.0.0.1:7001:7001", "127.0.0.1:9001:9001"]
    volumes: ["node1:/data", "node-secrets:/key:ro"]
  node2:
    <<: *node
    command: [--id, "2"]
    ports: ["127.0.0.1:7002:7001", "127.0.0.1:9002:9001"]
    volumes: ["node2:/data", "node-secrets:/key:ro"]
  node3:
    <<: *node
    command: [--id, "3"]
    ports: ["127.0.0.1:7003:7001", "127.0.0.1:9003:9001"]
    volumes: ["node3:/data", "node-secrets:/key:ro"]

  prometheus:
    image: docker.io/prom/prometheus:v3.17.0
    user: "10001:65534" # the owner of the keys, and the group of its own data
    restart: unless-stopped
    depends_on:
      key:
        condition: service_completed_successfully
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - prometheus-secrets:/key:ro
      - ./compose/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./alerts.yml:/etc/prometheus/alerts.yml:ro

  grafana:
    image: docker.io/grafana/grafana:12.1.0
    restart: unless-stopped
    ports: ["127.0.0.1:3000:3000"]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_BASIC_ENABLED: "false" # with the next line, disables the default login admin/admin
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/apexkv.json
    volumes:
      - ./compose/grafana-datasource.yml:/etc/grafana/provisioning/datasources/apexkv.yml:ro
      - ./compose/grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/apexkv.yml:ro
      - ./grafana-dashboard.json:/etc/grafana/dashboards/apexkv.json:ro

volumes:
  key:
  node-secrets:
  prometheus-secrets:
  node1:
  node2:
  node3:
