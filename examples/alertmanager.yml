# A configuration to start with. It sends all notifications to a webhook on this machine.
# To see them, run `python3 examples/demo/receiver.py 5001`.

global:
  # How long an alert fires if its sender sets no end.
  resolve_timeout: 5m

route:
  # Alerts with the same values of these labels are notified together.
  group_by: [alertname, cluster, service]
  # How long a new group waits for more alerts before its first notification.
  group_wait: 30s
  # The shortest time between two notifications of a group with changes.
  group_interval: 5m
  # When a group without changes is notified again.
  repeat_interval: 4h
  receiver: team

  routes:
    # Always fires, to prove that alerts arrive. Its receiver should notice if the notifications stop.
    - matchers: ['alertname="Watchdog"']
      receiver: watchdog
      group_wait: 0s
      # Notifies every two minutes: at the first multiple of group_interval that exceeds repeat_interval.
      group_interval: 30s
      repeat_interval: 90s

    # Critical alerts page the on-call engineer.
    - matchers: ['severity="critical"']
      receiver: pager
      group_wait: 10s
      repeat_interval: 1h

    # Less important alerts are notified in office hours only.
    - matchers: ['severity=~"info|none"']
      receiver: team
      active_time_intervals: [office-hours]

time_intervals:
  - name: office-hours
    time_intervals:
      - weekdays: ['monday:friday']
        times:
          - start_time: '08:00'
            end_time: '18:00'
        location: Europe/Berlin

inhibit_rules:
  # A critical alert inhibits less important ones with the same name, cluster and service.
  - source_matchers: ['severity="critical"']
    target_matchers: ['severity=~"warning|info"']
    equal: [alertname, cluster, service]

receivers:
  - name: team
    webhook_configs:
      - url: http://127.0.0.1:5001/team
  - name: pager
    webhook_configs:
      - url: http://127.0.0.1:5001/pager
        max_alerts: 50
  - name: watchdog
    webhook_configs:
      - url: http://127.0.0.1:5001/watchdog
        send_resolved: false
