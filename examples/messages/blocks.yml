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
            text: {type: mrkdwn, verbatim: true, text: '*{{ template "__subject_brief" . }}*'}
          - type: section
            text:
              type: mrkdwn
              verbatim: true
              text: |-
                {{ $alerts := .Alerts.Firing | default .Alerts -}}
                {{ $cut := "%.300s" }}{{ if eq (len $alerts) 1 }}{{ $cut = "%.2700s" }}{{ end -}}
                {{ range $index, $alert := $alerts -}}
                {{ if eq $index 5 }}…and {{ sub (len $alerts) 5 }} more{{ break }}{{ end -}}
                • {{ if .Unconfirmed }}Unconfirmed: {{ end -}}
                {{ or .Annotations.description .Annotations.summary .Labels.alertname | slackEscape | printf $cut }}
                {{- with .Labels.Remove $.CommonLabels.Names }} ({{ .Values | join ", " | slackEscape | printf "%.250s" }}){{ end }}
                {{ end }}
          - type: context
            elements:
              - type: mrkdwn
                verbatim: true
                text: |-
                  {{ if not (and .CommonLabels.__amserver_page__ (eq .CommonLabels.alertname "ManualPage")) -}}
                  {{ with .CommonLabels.Remove .GroupLabels.Names }}{{ .String | slackEscape | printf "%.2000s" }} · {{ end -}}
                  {{ end }}<{{ template "__alertmanagerURL" . }}|Details>
