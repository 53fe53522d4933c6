alerting:
  alertmanagers:
    - static_configs:
        - targets: [alertmanager-0:9093, alertmanager-1:9093, alertmanager-2:9093]
    - timeout: 1s
      static_configs:
        - targets: [shadow:9093]

scrape_configs:
  - job_name: shadow
    static_configs:
      - targets: [shadow:9093]
