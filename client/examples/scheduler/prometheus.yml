# Scrapes the three instances of bin/run --spring.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files:
  - ../../../tools/monitoring/job-alerts.yml
scrape_configs:
  - job_name: scheduler
    metrics_path: /actuator/prometheus
    static_configs:
      - targets: ["127.0.0.1:8001", "127.0.0.1:8002", "127.0.0.1:8003"]
