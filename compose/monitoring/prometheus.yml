# Prometheus configuration for Compose. README.md explains how to start it, and what the alerts mean.
global: {scrape_interval: 15s}
rule_files: [alerts.yml]
scrape_configs:
  - job_name: w2meet
    static_configs:
      - targets: [user-service:8001, availability-service:8002, suggestion-service:8003]
