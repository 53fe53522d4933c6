# Slack
#
# Posts through an incoming webhook, or with the bot token of an app.
route:
  receiver: slack
receivers:
  - name: slack
    slack_configs:
      - api_url_file: /etc/amserver/slack-webhook
        channel: '#alerts'
        send_resolved: true
        title: '{{ .CommonLabels.alertname }}: {{ .CommonAnnotations.summary | slackEscape }}'
        text: '{{ range .Alerts }}{{ .Labels.instance }}: {{ .Annotations.description | slackEscape }}{{ "\n" }}{{ end }}'
