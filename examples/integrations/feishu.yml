# Feishu and Lark
#
# Posts a card to a group's custom bot.
route:
  receiver: feishu
receivers:
  - name: feishu
    feishu_configs:
      - webhook_url_file: /etc/amserver/feishu-url
        secret_file: /etc/amserver/feishu-secret
