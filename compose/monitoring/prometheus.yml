# Prometheus configuration for Compose.
# common/manual/operating/monitoring.md explains how to start it, and what the alerts mean.
global: {scrape_interval: 15s}
rule_files: [alerts.yml]
scrape_configs:
  - job_name: w2meet
    # Each container of each service.
    dns_sd_configs:
      - {names: [user-service], type: A, port: 8001}
      - {names: [availability-service], type: A, port: 8002}
      - {names: [suggestion-service], type: A, port: 8003}
    # A stopped service disappears from DNS, so the alert Down also needs the names. They only provide the metric `up`.
    static_configs:
      - targets: [user-service:8001, availability-service:8002, suggestion-service:8003]
    metric_relabel_configs:
      - {source_labels: [instance], regex: ".+-service:.+", action: drop}
    relabel_configs:
      - {source_labels: [__meta_dns_name], target_label: container}
