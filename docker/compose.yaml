# A three-node group on one machine, for Compose 2.26 or later. Run from the root of the unpacked archive, or of a clone:
#   docker compose -f docker/compose.yaml up --build --detach --wait
#   ./dsfm status --nodes 127.0.0.1:8101
# To restart a node without an outage:
#   docker compose -f docker/compose.yaml exec n1 dsfm safe-to-stop --config /etc/dsfm/node.yaml &&
#       docker compose -f docker/compose.yaml restart n1
# gRPC and JSON calls go to the ports 6101 to 6103.
# The live page is at http://127.0.0.1:9101. To add Prometheus (port 9090) and Grafana (port 3000):
#   docker compose -f docker/compose.yaml --profile monitoring up --build --detach --wait
x-image: &image
  # NODE_IMAGE selects your own image. Leave out --build then.
  image: ${NODE_IMAGE:-dsfm}
  pull_policy: never

x-environment: &environment
  # Lets CLI commands in the container reach the whole group
  DSFM_NODES: n1:8000,n2:8000,n3:8000
  DSFM_JAVA_OPTS: ${DSFM_JAVA_OPTS:--Xmx512m}

x-node: &node
  <<: *image
  restart: unless-stopped
  # Longer than the node's timeouts.shutdown (10 s) plus 5 s
  stop_grace_period: 20s

services:
  n1:
    <<: *node
    # Only one service builds the image, because concurrent builds of one tag can fail.
    build:
      context: ..
      dockerfile: docker/Dockerfile
      args:
        BUILD_IMAGE: ${BUILD_IMAGE:-maven:3.10-eclipse-temurin-25}
        RUNTIME_IMAGE: ${RUNTIME_IMAGE:-eclipse-temurin:25-jre}
    hostname: n1
    environment: {<<: *environment, DSFM_NODE: n1}
    ports: ['127.0.0.1:6101:6100', '127.0.0.1:8101:8000', '127.0.0.1:9101:9000']
    volumes: [./node.yaml:/etc/dsfm/node.yaml:ro, n1-data:/var/lib/dsfm]
  n2:
    <<: *node
    hostname: n2
    environment: {<<: *environment, DSFM_NODE: n2}
    ports: ['127.0.0.1:6102:6100', '127.0.0.1:8102:8000', '127.0.0.1:9102:9000']
    volumes: [./node.yaml:/etc/dsfm/node.yaml:ro, n2-data:/var/lib/dsfm]
  n3:
    <<: *node
    hostname: n3
    environment: {<<: *environment, DSFM_NODE: n3}
    ports: ['127.0.0.1:6103:6100', '127.0.0.1:8103:8000', '127.0.0.1:9103:9000']
    volumes: [./node.yaml:/etc/dsfm/node.yaml:ro, n3-data:/var/lib/dsfm]

  # Founds the group if all three nodes are empty. It then sleeps, because `up --wait` fails when a service exits.
  bootstrap:
    <<: *image
    depends_on: [n1, n2, n3]
    init: true
    entrypoint: [bash, -c, dsfm bootstrap --config /etc/dsfm/node.yaml --deadline 5m && exec sleep infinity]
    environment: {<<: *environment, DSFM_NODE: n1}
    # Replaces the image's check, which needs a node. Compose 2 cannot wait for a container whose check is disabled.
    healthcheck: {test: [CMD, 'true']}
    volumes: [./node.yaml:/etc/dsfm/node.yaml:ro]
    # Otherwise the image's VOLUME leaves an anonymous volume behind at every `down`.
    tmpfs: [/var/lib/dsfm]

  prometheus:
    profiles: [monitoring]
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.5.0}
    command: [--config.file=/etc/prometheus/prometheus.yaml]
    ports: ['127.0.0.1:9090:9090']
    volumes: [./monitoring:/etc/prometheus:ro]
  grafana:
    profiles: [monitoring]
    image: ${GRAFANA_IMAGE:-grafana/grafana:12.1.0}
    environment:
      # Anonymous read access. The port is published on localhost only.
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/dashboard.json
    ports: ['127.0.0.1:3000:3000']
    volumes:
      - ./monitoring/dashboard.json:/var/lib/grafana/dashboards/dashboard.json:ro
      - ./monitoring/grafana/datasource.yaml:/etc/grafana/provisioning/datasources/dsfm.yaml:ro
      - ./monitoring/grafana/dashboards.yaml:/etc/grafana/provisioning/dashboards/dsfm.yaml:ro

volumes:
  n1-data:
  n2-data:
  n3-data:
