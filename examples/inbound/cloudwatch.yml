# CloudWatch: let each alarm notify an SNS topic in the states ALARM and OK, and subscribe the signed URL to the
# topic by HTTPS. The alarm is in the field `Message`, or with raw message delivery it is the whole body.
#
# post                                          effect
# ALARM of a metric, composite or log alarm     it fires; an alarm over several series fires for each contributor
# INSUFFICIENT_DATA, if the alarm notifies it   it fires with level="no_data"; a change from or to ALARM notifies again
# OK                                            the alarm, or that one contributor, ends
# SNS asks to confirm the subscription          the notice SNSSubscription
# the subscription was cancelled                the notice SNSUnsubscribed
# any other message on the topic                it notifies as an unknown body
#
# Open the source link of either notice to subscribe; the server never fetches an address from a body.
inbound_webhooks:
- name: cloudwatch
  labels:
    alertname: >-
      {{ if not .SubscribeURL }}{{ (or (fromJson .Message) .).AlarmName }}
      {{- else if eq .Type "UnsubscribeConfirmation" }}SNSUnsubscribed{{ else }}SNSSubscription{{ end }}
    # The first condition makes an unknown body page too. Reading a field of such a body might fail.
    severity: '{{ if and (match `^map\[` (print .)) .SubscribeURL }}info{{ else }}page{{ end }}'
    topic: '{{ if .SubscribeURL }}{{ .TopicArn }}{{ end }}'
    account: '{{ if not .SubscribeURL }}{{ (or (fromJson .Message) .).AWSAccountId }}{{ end }}'
    contributor: '{{ if not .SubscribeURL }}{{ (or (fromJson .Message) .).AlarmContributorId }}{{ end }}'
    region: >-
      {{ if not .SubscribeURL -}}
      {{ (or (fromJson .Message) .).AlarmArn | reReplaceAll "^arn:[^:]*:cloudwatch:([^:]*):.*" "$1" }}
      {{- end }}
    level: >-
      {{ if not .SubscribeURL -}}
      {{ if eq (or (fromJson .Message) .).NewStateValue "INSUFFICIENT_DATA" }}no_data{{ end }}
      {{- end }}
  identified_by: [alertname, topic, account, contributor, region]
  annotations:
    summary: >-
      {{ if .SubscribeURL }}{{ .Message }}
      {{- else }}{{ with or (fromJson .Message) . }}{{ or .AlarmDescription .AlarmName }}
      {{- range $name, $value := .AlarmContributorAttributes }}, {{ $name }}={{ $value }}{{ end }}
      {{- if eq .NewStateValue "INSUFFICIENT_DATA" }} (no data){{ end }}{{ end }}{{ end }}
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
