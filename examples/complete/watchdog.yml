# /etc/prometheus/watchdog.yml
groups:
  - name: watchdog
    rules:
      - alert: Watchdog
        expr: vector(1)
        annotations: {summary: This alert always fires. Its absence means that alerts do not arrive.}
