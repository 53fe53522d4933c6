# WeCom
#
# Posts to a group bot.
route:
  receiver: wecom
receivers:
  - name: wecom
    wecom_configs:
      - webhook_url_file: /etc/amserver/wecom-url
        mentions: '{{ .CommonLabels.owner }}'
