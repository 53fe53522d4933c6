# OpsGenie
#
# Creates an alert for each group, and updates and closes it. OpsGenie shuts down on 5 April 2027. Jira Service
# Management accepts the same requests at `https://api.atlassian.com/jsm/ops/integration/`, but may reject
# `update_alerts`.
global:
  opsgenie_api_key_file: /etc/amserver/opsgenie-key
route:
  receiver: opsgenie
  group_by: [alertname, severity]
receivers:
  - name: opsgenie
    opsgenie_configs:
      - priority: '{{ if eq .CommonLabels.severity "critical" }}P1{{ else }}P3{{ end }}'
        tags: prometheus,{{ .CommonLabels.cluster }}
        responders:
          - name: database-team
            type: team
