# DingTalk
#
# Posts each notification as Markdown to a custom robot of a DingTalk group.
# Only AMServer has it; see [chats](chats.md).
route:
  receiver: dingtalk
receivers:
  - name: dingtalk
    dingtalk_configs:
      - webhook_url_file: /etc/amserver/dingtalk-url
        secret_file: /etc/amserver/dingtalk-secret
        mentions: '{{ if eq .CommonLabels.severity "critical" }}all{{ end }}'
