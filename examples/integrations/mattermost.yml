# Mattermost
#
# Posts up to 16,383 characters to an incoming webhook.
route:
  receiver: mattermost
receivers:
  - name: mattermost
    mattermost_configs:
      - webhook_url_file: /etc/amserver/mattermost-webhook
        channel: alerts
        priority:
          priority: '{{ if eq .CommonLabels.severity "critical" }}urgent{{ else }}standard{{ end }}'
