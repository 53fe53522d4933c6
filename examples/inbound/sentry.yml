# Sentry: create an internal integration with the webhook URL, switch on "Alert Rule Action", and subscribe to
# the webhook "issue". Then choose the integration as the action of your issue alerts and metric alerts.
#
# An issue fires when an alert rule triggers, and ends when it is resolved or archived. A metric alert fires at
# its warning and its critical threshold. Sentry's other posts, such as an assignment, become the alert
# SentryOther, which is resolved from the start and notifies nobody in a group of its own.
inbound_webhooks:
- name: sentry
  labels:
    alertname: >-
      {{ if .data.metric_alert }}SentryMetricAlert
      {{- else if or .data.event (and .data.issue (eq .action "resolved" "archived" "ignored")) }}SentryIssue
      {{- else }}SentryOther{{ end }}
    severity: page
    project: '{{ or .data.event.project .data.issue.project.id (join "," .data.metric_alert.projects) }}'
    issue: '{{ or .data.event.issue_id .data.issue.id }}'
    rule: '{{ .data.metric_alert.alert_rule.id }}'
  annotations:
    summary: '{{ or .data.event.title .data.issue.title .data.description_title }}'
  generator_url: '{{ or .data.event.web_url .data.issue.web_url .data.web_url }}'
  resolved: '{{ not (eq .action "triggered" "warning" "critical") }}'
  lasts: 24h

route:
  receiver: team
  group_by: [alertname]

receivers:
- name: team
  webhook_configs: [{url: 'http://127.0.0.1:5001/'}]
