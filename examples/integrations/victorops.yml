# VictorOps
#
# Creates an incident in Splunk On-Call for each group, and updates and resolves it.
global:
  victorops_api_key_file: /etc/amserver/victorops-key
route:
  receiver: victorops
  group_by: [alertname, severity]
receivers:
  - name: victorops
    victorops_configs:
      - routing_key: database-team
        message_type: '{{ if eq .CommonLabels.severity "critical" }}CRITICAL{{ else }}WARNING{{ end }}'
