# Amazon SNS
#
# Publishes to a topic, a phone number or an endpoint.
route:
  receiver: sns
  group_by: [alertname, severity]
receivers:
  - name: sns
    sns_configs:
      - topic_arn: arn:aws:sns:eu-central-1:123456789012:alerts
        sigv4:
          region: eu-central-1
        attributes:
          severity: '{{ .CommonLabels.severity }}'
