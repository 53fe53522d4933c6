# CloudWatch: let each alarm notify an SNS topic in the states ALARM and OK, and subscribe the signed URL to the
# topic by HTTPS, without raw message delivery. The server refuses SNS's first post and logs it: open the
# SubscribeURL from that line to confirm the subscription.
inbound_webhooks:
- name: cloudwatch
  labels:
    alertname: '{{ (fromJson .Message).AlarmName }}'
    severity: page
    account: '{{ (fromJson .Message).AWSAccountId }}'
    region: '{{ reReplaceAll "^arn:[^:]*:sns:([^:]*):.*" "$1" .TopicArn }}'
  annotations:
    summary: '{{ with fromJson .Message }}{{ or .AlarmDescription .AlarmName }}{{ end }}'
    description: '{{ (fromJson .Message).NewStateReason }}'
  generator_url: >-
    https://console.aws.amazon.com/cloudwatch/home?region=
    {{- reReplaceAll "^arn:[^:]*:sns:([^:]*):.*" "$1" .TopicArn }}#alarmsV2:alarm/
    {{- (fromJson .Message).AlarmName | urlquery | reReplaceAll "[+]" "%20" }}
  resolved: '{{ eq (fromJson .Message).NewStateValue "OK" }}'
  lasts: 7d

route:
  receiver: team
  group_by: [alertname]

receivers:
- name: team
  webhook_configs: [{url: 'http://127.0.0.1:5001/'}]
