# A Slack message in Block Kit, which lists five alerts and counts the rest.
route:
  receiver: team
  group_by: [alertname]
receivers:
  - name: team
    slack_configs:
      - api_url: https://slack.example.org/webhook
        send_resolved: true
        text: '{{ template "__alerts_brief" . }}'       # sent only if the blocks fail
        blocks:
          - type: section
            text:
              type: mrkdwn
              verbatim: true
              text: |-
                {{ $alerts := .Alerts.Firing | default .Alerts -}}
                {{ $name := .GroupLabels.alertname | default "Alerts" -}}
                *{{ $name | slackEscape | printf "%.200s" }}: {{ len $alerts }} {{ .Status }}*
                {{- range $index, $alert := $alerts }}
                {{ if eq $index 5 }}…and {{ sub (len $alerts) 5 }} more{{ break }}{{ end -}}
                • {{ .Annotations.summary | default $name | slackEscape | printf "%.400s" }}
                {{- with .Labels.instance }} ({{ stripPort . | slackEscape | printf "%.100s" }}){{ end }}
                {{- end }}
          - type: context
            elements:
              - type: mrkdwn
                text: '<{{ template "__alertmanagerURL" . }}|All alerts>'
