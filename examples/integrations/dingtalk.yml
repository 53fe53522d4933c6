# DingTalk
#
# Posts Markdown to a group's custom bot. DingTalk ignores single line breaks. To start a new line, use an empty line or
# a list item.
route:
  receiver: dingtalk
  group_by: [alertname, severity]
receivers:
  - name: dingtalk
    dingtalk_configs:
      - webhook_url_file: /etc/amserver/dingtalk-url
        secret_file: /etc/amserver/dingtalk-secret
        mentions: '{{ if eq .CommonLabels.severity "critical" }}all{{ end }}'
