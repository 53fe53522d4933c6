# DingTalk
#
# Posts Markdown to a group's custom bot. Only an empty line or a list item begins a new line.
route:
  receiver: dingtalk
receivers:
  - name: dingtalk
    dingtalk_configs:
      - webhook_url_file: /etc/amserver/dingtalk-url
        secret_file: /etc/amserver/dingtalk-secret
        mentions: '{{ if eq .CommonLabels.severity "critical" }}all{{ end }}'
