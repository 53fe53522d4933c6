# Sentry: create an internal integration with the webhook URL, switch on "Alert Rule Action", and subscribe to
# the webhook "issue". Then choose the integration as the action of your issue alerts and metric alerts. The legacy
# webhook of a project, whose body has no `data`, works too but reports no recovery.
#
# post                                                       effect
# an issue alert triggers                                    SentryIssue fires
# it triggers on an activity:
#   status_regression: a resolved issue is back              SentryIssue fires, as the same alert
#   status_escalating: its events exceed the forecast        it fires with level="escalating"
#   status_unresolved: it is reopened, or a new kind         SentryIssue fires, as the same alert
#   status_resolved, also by a release, a commit or age      it ends
#   status_ignored: it is archived                           it ends
#   appeared_in_pull_request: a pull request names it        none
#   seer_*: Seer works on it                                 none
# the issue is resolved or archived                          it ends
# a metric alert is open or warning                          SentryMetricAlert fires
# the metric alert is critical                               it fires with level="critical"
# the metric alert is resolved                               it ends
# a test notification, which has the tag sample_event        a notice
# an issue is created, assigned or reopened; errors,         none
#   comments, installations, builds, and Seer's runs
#
# A change of the level replaces the alert, so it notifies again even if the alert was acknowledged.
#
# Posts without an effect are recoveries of SentryOther. The webhook "issue" reports on all issues of the
# organisation, so it never pages: to be paged for regressions and escalations, let an alert trigger on them.
#
# Visitors of your site can influence a title, so use serviceEscape where your own templates show the summary.
inbound_webhooks:
- name: sentry
  labels:
    alertname: >-
      {{ if .data.metric_alert }}SentryMetricAlert
      {{- else if match "^(seer_|appeared_in_pull_request)" .data.activity.type }}SentryOther
      {{- else if or .event .data.event (eq .action "triggered" "resolved" "archived" "ignored") }}SentryIssue
      {{- else if .action }}SentryOther{{ end }}
    # The first condition makes an unknown body page too. Reading a field of such a body might fail.
    severity: >-
      {{ if and (match `^map\[(?s:.*)\[sample_event yes\]` (print .)) (match `\[sample_event yes\]` (print (or .data.event .event).tags)) -}}
      info{{ else }}page{{ end }}
    # An event names its project only in its URL.
    project: >-
      {{ or (reReplaceAll "^.*/projects/[^/]+/([^/]+)/.*$" "$1" .data.event.url) .data.event.project
      .data.issue.project.slug (join "," .data.metric_alert.projects) .project }}
    issue: '{{ or .data.event.issue_id .data.issue.id (and .event .id) }}'
    rule: '{{ .data.metric_alert.alert_rule.name }}'
    rule_id: '{{ .data.metric_alert.alert_rule.id }}'
    level: >-
      {{ if eq .action "critical" }}critical
      {{- else if eq .data.activity.type "status_escalating" }}escalating{{ end }}
  identified_by: [alertname, issue, rule_id]
  annotations:
    summary: '{{ or .data.event.title .data.issue.title .data.description_title .event.title }}'
  generator_url: '{{ or .data.event.web_url .data.issue.web_url .data.web_url (and .event .url) }}'
  # An activity has the action "triggered" too.
  resolved: >-
    {{ or (match "^(seer_|appeared_in_pull_request|status_resolved|status_ignored)" .data.activity.type)
    (not (eq .action "" "triggered" "open" "warning" "critical")) }}
  notice: '{{ match `\[sample_event yes\]` (print (or .data.event .event).tags) }}'
  lasts: 24h

route:
  receiver: team
  group_by: [alertname, project, issue, rule]

receivers:
- name: team
  webhook_configs: [{url: 'http://127.0.0.1:5001/'}]
