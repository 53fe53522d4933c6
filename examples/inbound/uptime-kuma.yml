# Uptime Kuma: add a notification of the type Webhook. Both presets work: multipart/form-data has the same JSON in
# the field `data`. "Resend Notification if Down X times" keeps an outage firing for longer than `lasts`.
#
# A monitor posts when it is down or up again. The Test button and expiring certificates and domains send only `msg`,
# and become notices. No recovery comes if a monitor recovers in a maintenance window: resolve its alert by hand.
inbound_webhooks:
- name: uptime-kuma
  labels:
    alertname: >-
      {{ $body := or (fromJson .data) . -}}
      {{ if $body.heartbeat }}MonitorDown{{ else if $body.msg }}UptimeKumaNotice{{ end }}
    # Without fromJson, so that a body that cannot be read pages too.
    severity: >-
      {{ if and (match `^map\[` (print .)) (not .heartbeat)
      (or (and .msg (not .data)) (match `"heartbeat":\s*null` (print .))) }}info{{ else }}page{{ end }}
    monitor: '{{ (or (fromJson .data) .).monitor.name }}'
    monitor_id: '{{ (or (fromJson .data) .).monitor.id }}'
    notice: '{{ with or (fromJson .data) . }}{{ if not .heartbeat }}{{ .msg }}{{ end }}{{ end }}'
  identified_by: [monitor_id, notice]
  annotations:
    summary: >-
      {{ with or (fromJson .data) . -}}
      {{ if .heartbeat }}{{ .monitor.name }}: {{ .heartbeat.msg }}{{ else }}{{ .msg }}{{ end }}
      {{- end }}
  resolved: '{{ eq (or (fromJson .data) .).heartbeat.status 1 }}'
  event_time: '{{ (or (fromJson .data) .).heartbeat.time }}'
  notice: '{{ not (or (fromJson .data) .).heartbeat }}'
  lasts: 24h

route:
  receiver: team
  group_by: [alertname, monitor]

receivers:
- name: team
  webhook_configs: [{url: 'http://127.0.0.1:5001/'}]
