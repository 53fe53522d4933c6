# Google Chat
#
# Posts each notification to a webhook of a space in Google Chat.
# Only AMServer has it; see [chats](chats.md).
route:
  receiver: googlechat
receivers:
  - name: googlechat
    googlechat_configs:
      - webhook_url_file: /etc/amserver/googlechat-url
        threading: true
