# On-call for a team of five, without a paging service (docs/guides/on-call.md).
# on-call_test.yml tests it. The server needs --web.ack-key-file for the buttons, and Twilio must reach
# --web.ack-url to report the key that is pressed during a call.
#
# A page is a push message to whoever is on call, and a call five minutes later. The backup follows after
# 15 minutes, and everyone after 30. Each of them can acknowledge with one button, and so can the chat.

global:
  slack_api_url_file: /etc/amserver/slack-webhook-url
  slack_socket_token_file: /etc/amserver/slack-socket-token
  twilio_account_sid: AC00000000000000000000000000000000
  twilio_auth_token_file: /etc/amserver/twilio-token
  twilio_from: '+12125550100'

route:
  receiver: chat
  group_by: [alertname, service, heartbeat]
  repeat_interval: 12h
  routes:
  # A service outside calls the team when this stops arriving, for example because AMServer is down.
  - matchers: ['alertname="Watchdog"']
    receiver: outside
    group_wait: 0s
    group_interval: 1m
    repeat_interval: 2m             # the next flush after that sends it, so every three minutes
  - {matchers: ['severity="page"'], receiver: chat, continue: true}
  - {matchers: ['severity="page"'], receiver: on-call, group_interval: 1m, repeat_interval: 20m}
  # Warnings of the night are sent in the morning, if they still fire.
  - {matchers: ['severity="warning"'], receiver: chat, mute_time_intervals: [night], notify_when_unmuted: true}

heartbeats:
- name: prometheus
  matchers: ['alertname="Watchdog"']
  timeout: 5m
  labels: {severity: page}
  annotations: {summary: Prometheus has stopped sending alerts.}
- name: database-backup             # its job ends with `amtool heartbeat database-backup`
  timeout: 25h
  labels: {severity: warning}
  annotations: {summary: The nightly backup of the database has not finished.}

receivers:
- name: on-call
  on_call:
  - receivers: [engineer-1, engineer-2, engineer-3, engineer-4, engineer-5]
    start: 2026-01-05 09:00
    location: Europe/Berlin
  announce: [chat]
  notify_changes: true              # tells people of overrides and swaps
  escalate:
  - {after: 15m, receiver: backup}
  - {after: 30m, receiver: everyone}
  # Sooner if nobody answers the call, or if the push message fails. Then the call does not wait either.
  - {after: 2m, if: failed, receiver: backup}
  - {after: 15m, if: failed, receiver: everyone}
- name: backup                      # whoever is on call next week
  on_call:
  - receivers: [engineer-2, engineer-3, engineer-4, engineer-5, engineer-1]
    start: 2026-01-05 09:00
    location: Europe/Berlin
  notify_changes: true

- name: engineer-1
  pushover_configs:
  - &push
    user_key_file: /etc/amserver/pushover-engineer-1
    token_file: /etc/amserver/pushover-token
    title: '{{ template "__subject_brief" . }}'
    message: '{{ template "__alerts_brief" . }}'
    ack_button: true
    notify_handover: true           # also the weekly test of this phone
  twilio_configs:
  - &call-1 {to: '+12125550101', call: true, after: 5m, ack_button: true}
- name: engineer-2
  pushover_configs: [{<<: *push, user_key_file: /etc/amserver/pushover-engineer-2}]
  twilio_configs: [&call-2 {<<: *call-1, to: '+12125550102'}]
- name: engineer-3
  pushover_configs: [{<<: *push, user_key_file: /etc/amserver/pushover-engineer-3}]
  twilio_configs: [&call-3 {<<: *call-1, to: '+12125550103'}]
- name: engineer-4
  pushover_configs: [{<<: *push, user_key_file: /etc/amserver/pushover-engineer-4}]
  twilio_configs: [&call-4 {<<: *call-1, to: '+12125550104'}]
- name: engineer-5
  pushover_configs: [{<<: *push, user_key_file: /etc/amserver/pushover-engineer-5}]
  twilio_configs: [&call-5 {<<: *call-1, to: '+12125550105'}]
- name: everyone                    # the key is that of a delivery group with all five
  pushover_configs: [{<<: *push, user_key_file: /etc/amserver/pushover-group, notify_handover: false}]
  twilio_configs: [*call-1, *call-2, *call-3, *call-4, *call-5]

- name: chat
  slack_configs:
  - channel: '#alerts'
    text: |-
      {{ range .Alerts }}{{ if eq .Status "resolved" }}{{ or .Annotations.amserver_ended "Resolved" | serviceEscape }}: {{ end -}}
      {{ or .Annotations.summary .Annotations.description .Labels.alertname | serviceEscape }}
      {{- with .Labels.Remove $.CommonLabels.Names }} ({{ .Values | join ", " | serviceEscape }}){{ end }}
      {{ end }}
    send_resolved: true
    ack_button: true
    notify_acknowledged: true
    notify_handover: true
- name: outside
  webhook_configs: [{url_file: /etc/amserver/watchdog-url, send_resolved: false}]

time_intervals:
- name: night
  time_intervals:
  - times: [{start_time: '19:00', end_time: '24:00'}, {start_time: '00:00', end_time: '07:00'}]
    location: Europe/Berlin
