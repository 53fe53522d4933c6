# Discord
#
# Posts an embed to a webhook. Discord takes 256 characters of `title`, 4,096 of `message` and 2,000 of
# `content`.
route:
  receiver: discord
receivers:
  - name: discord
    discord_configs:
      - webhook_url_file: /etc/amserver/discord-webhook
        title: '{{ .CommonLabels.alertname }} on {{ .CommonLabels.instance }}'
