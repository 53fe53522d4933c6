# Slack
#
# Posts through an incoming webhook, or with the bot token of an app.
route:
  receiver: slack
  group_by: [alertname]
receivers:
  - name: slack
    slack_configs:
      - api_url_file: /etc/amserver/slack-webhook
        channel: '#alerts'
        send_resolved: true
        title: '{{ template "__subject_brief" . }}'
        text: '{{ template "__alerts_brief" . }}'
