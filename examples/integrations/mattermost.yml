# Mattermost
#
# Posts to an incoming webhook. A request has at most 300,000 bytes, Mattermost's default limit. With `attachments`,
# `text` has at most 16,383 characters.
route:
  receiver: mattermost
  group_by: [alertname, severity]
receivers:
  - name: mattermost
    mattermost_configs:
      - webhook_url_file: /etc/amserver/mattermost-webhook
        channel: alerts
        priority:
          priority: '{{ if eq .CommonLabels.severity "critical" }}urgent{{ else }}standard{{ end }}'
