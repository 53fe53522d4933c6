# Sentry: create an internal integration with the webhook URL, switch on "Alert Rule Action", and subscribe to
# the webhook "issue". Then choose the integration as the action of your issue alerts and metric alerts. The legacy
# webhook of a project, whose body has no `data`, works too but reports no recovery.
#
# An issue fires when an alert rule triggers, and ends when it is resolved or archived. A metric alert fires at
# its warning and its critical threshold. Sentry's other posts, such as an assignment, are recoveries of the alert
# SentryOther, which notify nobody. A test notification has the tag sample_event, and becomes a notice.
#
# Visitors of your site can influence a title, so use serviceEscape where your own templates show the summary.
inbound_webhooks:
- name: sentry
  labels:
    alertname: >-
      {{ if .data.metric_alert }}SentryMetricAlert
      {{- else if or .event .data.event (eq .action "triggered" "resolved" "archived" "ignored") }}SentryIssue
      {{- else if .action }}SentryOther{{ end }}
    severity: '{{ if match `\[sample_event yes\]` (print (or .data.event .event).tags) }}info{{ else }}page{{ end }}'
    # An event names its project only in its URL.
    project: >-
      {{ or (reReplaceAll "^.*/projects/[^/]+/([^/]+)/.*$" "$1" .data.event.url) .data.event.project
      .data.issue.project.slug (join "," .data.metric_alert.projects) .project }}
    issue: '{{ or .data.event.issue_id .data.issue.id (and .event .id) }}'
    rule: '{{ .data.metric_alert.alert_rule.name }}'
    rule_id: '{{ .data.metric_alert.alert_rule.id }}'
  identified_by: [alertname, issue, rule_id]
  annotations:
    summary: '{{ or .data.event.title .data.issue.title .data.description_title .event.title }}'
  generator_url: '{{ or .data.event.web_url .data.issue.web_url .data.web_url (and .event .url) }}'
  resolved: '{{ not (eq .action "" "triggered" "warning" "critical") }}'
  notice: '{{ match `\[sample_event yes\]` (print (or .data.event .event).tags) }}'
  lasts: 24h

route:
  receiver: team
  group_by: [alertname, project, issue, rule]

receivers:
- name: team
  webhook_configs: [{url: 'http://127.0.0.1:5001/'}]
