# /etc/prometheus/prometheus.yml
rule_files:
  - watchdog.yml
  - rules.yml   # a copy of monitoring/rules.yml
alerting:
  alertmanagers:
    - scheme: https
      authorization: {credentials_file: amserver.token}
      static_configs: [{targets: ['alerts.example.org']}]
scrape_configs:
  - job_name: alertmanager
    scheme: https
    authorization: {credentials_file: amserver.token}
    static_configs: [{targets: ['alerts.example.org']}]
