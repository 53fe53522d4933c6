# WeCom
#
# Posts each notification to a group robot of WeCom. [WeChat Work](#wechat-work) sends as an application instead.
# Only AMServer has it; see [chats](chats.md).
route:
  receiver: wecom
receivers:
  - name: wecom
    wecom_configs:
      - webhook_url_file: /etc/amserver/wecom-url
        mentions: '{{ .CommonLabels.owner }}'
