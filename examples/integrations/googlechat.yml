# Google Chat
#
# Posts to a webhook of a space.
route:
  receiver: googlechat
receivers:
  - name: googlechat
    googlechat_configs:
      - webhook_url_file: /etc/amserver/googlechat-url
        threading: true
