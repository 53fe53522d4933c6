# Healthchecks: add a Webhook integration. For both "down" and "up", choose POST and enter this body:
#   {"code": "$CODE", "name": $NAME_JSON, "status": "$STATUS", "time": "$NOW"}
# The code is also the end of the check's ping URL. If those who read alerts must not know it, send $SLUG.
inbound_webhooks:
- name: healthchecks
  labels:
    alertname: CheckDown
    severity: page
    check: '{{ .code }}'
  annotations:
    summary: '{{ .name }} is {{ .status }} since {{ .time }}'
  generator_url: 'https://healthchecks.io/checks/{{ .code }}/details/'
  resolved: '{{ eq .status "up" }}'
  lasts: 7d

route:
  receiver: team
  group_by: [alertname]

receivers:
- name: team
  webhook_configs: [{url: 'http://127.0.0.1:5001/'}]
