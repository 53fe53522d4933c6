# CloudWatch: let each alarm notify an SNS topic in the states ALARM and OK, and subscribe the signed URL to the
# topic by HTTPS. The alarm is in the field `Message`, or with raw message delivery it is the whole body.
#
# SNS's first post becomes the notice SNSSubscription. Open its source link to confirm the subscription; the server
# never fetches an address from a body. Other messages on the topic notify as unknown bodies.
inbound_webhooks:
- name: cloudwatch
  labels:
    alertname: '{{ if .SubscribeURL }}SNSSubscription{{ else }}{{ (or (fromJson .Message) .).AlarmName }}{{ end }}'
    severity: '{{ if .SubscribeURL }}info{{ else }}page{{ end }}'
    topic: '{{ if .SubscribeURL }}{{ .TopicArn }}{{ end }}'
    account: '{{ if not .SubscribeURL }}{{ (or (fromJson .Message) .).AWSAccountId }}{{ end }}'
    region: >-
      {{ if not .SubscribeURL -}}
      {{ (or (fromJson .Message) .).AlarmArn | reReplaceAll "^arn:[^:]*:cloudwatch:([^:]*):.*" "$1" }}
      {{- end }}
  annotations:
    summary: >-
      {{ if .SubscribeURL }}{{ .Message }}
      {{- else }}{{ with or (fromJson .Message) . }}{{ or .AlarmDescription .AlarmName }}{{ end }}{{ end }}
    description: '{{ or .SubscribeURL (or (fromJson .Message) .).NewStateReason }}'
  generator_url: >-
    {{ if .SubscribeURL }}{{ .SubscribeURL }}{{ else }}{{ with or (fromJson .Message) . -}}
    https://console.aws.amazon.com/cloudwatch/home?region=
    {{- .AlarmArn | reReplaceAll "^arn:[^:]*:cloudwatch:([^:]*):.*" "$1" | urlquery }}#alarmsV2:alarm/
    {{- .AlarmName | urlquery | reReplaceAll "[+]" "%20" }}{{ end }}{{ end }}
  resolved: '{{ if not .SubscribeURL }}{{ eq (or (fromJson .Message) .).NewStateValue "OK" }}{{ end }}'
  # SNS delivers in any order.
  event_time: '{{ if not .SubscribeURL }}{{ (or (fromJson .Message) .).StateChangeTime }}{{ end }}'
  notice: '{{ ne .SubscribeURL "" }}'
  lasts: 7d

route:
  receiver: team
  group_by: [alertname, region]

receivers:
- name: team
  webhook_configs: [{url: 'http://127.0.0.1:5001/'}]
