# WeChat Work
#
# Sends up to 2,048 bytes from a corporate application.
global:
  wechat_api_secret_file: /etc/amserver/wechat-secret
  wechat_api_corp_id: ww1234567890abcdef
route:
  receiver: wechat
receivers:
  - name: wechat
    wechat_configs:
      - agent_id: '1000002'
        to_party: '3'
        send_resolved: true
