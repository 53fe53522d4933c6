# Webex
#
# Posts to a space.
route:
  receiver: webex
receivers:
  - name: webex
    webex_configs:
      - room_id: Y2lzY29zcGFyazovL3VzL1JPT00vYWxlcnRz
        http_config:
          authorization:
            credentials_file: /etc/amserver/webex-token
