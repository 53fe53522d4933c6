# On-call for five people in two time zones (docs/on-call.md). on-call_test.yml tests it.
#
# Berlin is on call from 07:00 to 19:00 and New York for the rest, in weekly turns. Text messages repeat until
# somebody acknowledges; the backup follows after 15 minutes, everyone after 30. If text messages fail,
# everyone is paged through another service. Warnings at night are sent in the morning. The link in the messages
# needs --web.ack-key-file.

global: {slack_api_url_file: slack-url}

route:
  receiver: chat
  group_by: [alertname, service]
  repeat_interval: 12h
  routes:
  - {matchers: [severity="page"], receiver: chat, continue: true}
  - matchers: [severity="page"]
    receiver: on-call
    group_interval: 1m
    repeat_interval: 10m
    escalate:
    - {after: 15m, receiver: backup}
    - {after: 30m, receiver: everyone}
    - {after: 2m, if: failed, receiver: everyone-by-push}
  - matchers: [severity="warning"]
    receiver: chat
    mute_time_intervals: [night]
    notify_when_unmuted: true

receivers:
- name: chat
  slack_configs:
  - channel: '#alerts'
    send_resolved: true
    notify_acknowledged: true
    text: |-
      {{ range .Alerts }}{{ .Annotations.summary }}{{ with .AcknowledgedBy }} Acknowledged by {{ . }}.{{ end }}
      {{ end }}
- name: on-call
  on_call:
  - {receivers: [eu-1, eu-2, eu-3], start: 2026-01-05 09:00, location: Europe/Berlin, active_time_intervals: [berlin]}
  - {receivers: [us-1, us-2], start: 2026-01-05 09:00, location: America/New_York}
- name: backup
  on_call:
  - {receivers: [eu-2, eu-3, eu-1], start: 2026-01-05 09:00, location: Europe/Berlin, active_time_intervals: [berlin]}
  - {receivers: [us-2, us-1], start: 2026-01-05 09:00, location: America/New_York}
- name: eu-1
  sns_configs:
  - &eu-1
    phone_number: '+12125550101'
    sigv4: &region {region: eu-central-1}
    message: &sms '{{ .Status }}: {{ .CommonLabels.alertname }} {{ .AckURL }}'
- {name: eu-2, sns_configs: [&eu-2 {phone_number: '+12125550102', sigv4: *region, message: *sms}]}
- {name: eu-3, sns_configs: [&eu-3 {phone_number: '+12125550103', sigv4: *region, message: *sms}]}
- {name: us-1, sns_configs: [&us-1 {phone_number: '+12125550104', sigv4: *region, message: *sms}]}
- {name: us-2, sns_configs: [&us-2 {phone_number: '+12125550105', sigv4: *region, message: *sms}]}
- {name: everyone, sns_configs: [*eu-1, *eu-2, *eu-3, *us-1, *us-2]}
- name: everyone-by-push
  pushover_configs: [{user_key_file: pushover-group, token_file: pushover-token, url: '{{ .AckURL }}'}]

time_intervals:
- name: berlin
  time_intervals: [{times: [{start_time: '07:00', end_time: '19:00'}], location: Europe/Berlin}]
- name: night
  time_intervals:
  - {times: [{start_time: '19:00', end_time: '24:00'}, {start_time: '00:00', end_time: '07:00'}], location: Europe/Berlin}
