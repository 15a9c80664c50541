# Adds Prometheus: docker compose -f compose/compose.yaml -f compose/monitoring/compose.yaml up --wait
services:
  prometheus:
    image: prom/prometheus:v3.13.5
    restart: unless-stopped
    volumes: ["./monitoring:/etc/prometheus:ro"]
    networks: [private, published]
    ports: ["127.0.0.1:9090:9090"]
