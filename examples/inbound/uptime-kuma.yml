# Uptime Kuma: add a notification of the type Webhook with the preset application/json.
# "Resend Notification if Down X times" keeps an outage firing for longer than `lasts`.
inbound_webhooks:
- name: uptime-kuma
  labels:
    # The test button and expiring certificates send only `msg`.
    alertname: '{{ if .heartbeat }}MonitorDown{{ else }}UptimeKumaNotice{{ end }}'
    severity: '{{ if .heartbeat }}page{{ else }}info{{ end }}'
    monitor: '{{ .monitor.id }}'
    notice: '{{ if not .heartbeat }}{{ .msg }}{{ end }}'
  annotations:
    summary: '{{ if .heartbeat }}{{ .monitor.name }}: {{ .heartbeat.msg }}{{ else }}{{ .msg }}{{ end }}'
  resolved: '{{ eq .heartbeat.status "1" }}'
  lasts: 24h

route:
  receiver: team
  group_by: [alertname]

receivers:
- name: team
  webhook_configs: [{url: 'http://127.0.0.1:5001/'}]
