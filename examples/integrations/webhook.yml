# Webhook
#
# Posts each notification as JSON to a URL. The [format of the message](#webhook-message) is that of
# Alertmanager. With [other keys](chats.md#webhooks), it sends what another service expects.
route:
  receiver: webhook
receivers:
  - name: webhook
    webhook_configs:
      - url: https://alerts.example.org/hook
        max_alerts: 100
        http_config:
          authorization:
            credentials_file: /etc/amserver/webhook-token
