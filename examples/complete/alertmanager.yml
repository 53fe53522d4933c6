# /etc/amserver/alertmanager.yml
# Critical alerts are pushed to whoever is on call. Unless somebody acknowledges, that person's phone rings after five
# minutes, and the team's mailbox gets them after fifteen.
global:
  smtp_smarthost: mail.example.org:587
  smtp_from: alerts@example.org
  smtp_auth_username: alerts@example.org
  smtp_auth_password_file: /etc/amserver/smtp-password
  twilio_account_sid: AC00000000000000000000000000000000
  twilio_auth_token_file: /etc/amserver/twilio-token
  twilio_from: '+12125550100'

route:
  receiver: mailbox
  group_by: [alertname, team, heartbeat]
  group_wait: 30s
  routes:
    # A service outside calls the team when this stops arriving, for example because AMServer is down.
    - {matchers: ['alertname="Watchdog"'], receiver: outside, group_interval: 1m, repeat_interval: 2m}
    - matchers: ['severity="critical"']
      receiver: on-call

heartbeats:
  - name: prometheus
    matchers: ['alertname="Watchdog"']
    timeout: 5m
    labels: {severity: critical}
    annotations: {summary: Prometheus has stopped sending alerts.}
  - name: backup
    timeout: 25h
    annotations: {summary: The nightly backup has not finished.}

receivers:
  - name: on-call
    on_call: [{receivers: [engineer-1, engineer-2], start: 2026-01-05 09:00, location: Europe/Berlin}]
    notify_changes: true   # tells people of overrides and swaps
    escalate:
      - {after: 15m, receiver: mailbox}
      - {after: 1m, if: failed, receiver: mailbox}
  - name: engineer-1
    user: engineer-1@example.org   # as the login proxy names this person
    ntfy_configs:
      - &push
        server_url: https://ntfy.example.org
        topic: engineer-1
        http_config: {authorization: {credentials_file: /etc/amserver/ntfy-token}}
        # 5 can get through "do not disturb", which a notice about shifts should not.
        priority: '{{ if eq (print .NotificationReason) "handover" }}3{{ else if eq .Status "firing" }}5{{ else }}2{{ end }}'
        ack_button: true
        notify_handover: true
    twilio_configs: [{to: '+12125550101', call: true, after: 5m, ack_button: true}]
  - name: engineer-2
    user: engineer-2@example.org
    ntfy_configs: [{<<: *push, topic: engineer-2}]
    twilio_configs: [{to: '+12125550102', call: true, after: 5m, ack_button: true}]
  - name: mailbox
    email_configs:
      - to: team@example.org
        send_resolved: true
        # An escalation says why it comes, so that it does not read like the routine mail.
        headers: {Subject: '{{ with .Escalation }}{{ . }} {{ end }}{{ template "email.default.subject" . }}'}
  - name: outside
    webhook_configs: [{url_file: /etc/amserver/watchdog-url, send_resolved: false}]
