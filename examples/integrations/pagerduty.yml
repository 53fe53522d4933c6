# PagerDuty
#
# Triggers an incident for each group, and updates and resolves it. An event has at most 512,000 bytes.
route:
  receiver: pagerduty
  group_by: [alertname, severity]
receivers:
  - name: pagerduty
    pagerduty_configs:
      - routing_key_file: /etc/amserver/pagerduty-key
        severity: '{{ .CommonLabels.severity }}'
        links:
          - href: '{{ .CommonAnnotations.runbook_url }}'
            text: Runbook
