# Healthchecks: add a Webhook integration. For both "down" and "up", choose POST and enter this body:
#   {"code": "$CODE", "name": $NAME_JSON, "status": "$STATUS", "time": "$NOW"}
# The code is also the end of the check's ping URL. If readers must not know it, leave out generator_url.
# No recovery comes for a check that is paused while it is down: resolve its alert by hand.
inbound_webhooks:
- name: healthchecks
  labels:
    alertname: CheckDown
    # The first condition makes an unknown body page too. Reading a field of such a body might fail.
    severity: '{{ if and (match `^map\[` (print .)) (eq .name "TEST") }}info{{ else }}page{{ end }}'
    check: '{{ .name }}'
    check_id: '{{ printf "%.8s" .code }}'
  identified_by: [check_id]
  annotations:
    summary: '{{ or .name "A check without a name" }} went down at {{ .time }}'
  generator_url: 'https://healthchecks.io/checks/{{ .code | urlquery }}/details/'
  resolved: '{{ eq .status "up" }}'
  event_time: '{{ .time }}'
  notice: '{{ eq .name "TEST" }}'   # the Test button
  lasts: 7d

route:
  receiver: team
  group_by: [alertname, check]

receivers:
- name: team
  webhook_configs: [{url: 'http://127.0.0.1:5001/'}]
