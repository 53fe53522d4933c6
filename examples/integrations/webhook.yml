# Webhook
#
# Posts JSON to a URL, or [a custom request for another service](delivery.md#webhooks).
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
