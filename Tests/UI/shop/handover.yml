# A schedule whose step stays ahead, and whose participants are notified of a handover at once.
route:
  receiver: duty
  group_wait: 0s
  group_interval: 1s
  escalate: [{after: 2h, receiver: manager}]
receivers:
  - {name: duty, on_call: [{receivers: [eu-1, eu-2], start: START}]}
  - {name: eu-1, webhook_configs: &working [{url: 'RECEIVER/200'}]}
  - {name: eu-2, webhook_configs: *working}
  - {name: manager, webhook_configs: *working}
