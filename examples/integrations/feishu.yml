# Feishu and Lark
#
# Posts each notification as a card to a custom bot of a group in Feishu or Lark.
# Only AMServer has it; see [chats](chats.md).
route:
  receiver: feishu
receivers:
  - name: feishu
    feishu_configs:
      - webhook_url_file: /etc/amserver/feishu-url
        secret_file: /etc/amserver/feishu-secret
