# Slack
#
# Posts through an incoming webhook, or with the bot token of an app. Slack allows a channel one message a second, and
# does not guarantee to show a burst. `pause: 1s` keeps a storm within that limit, but a page then waits behind it.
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
