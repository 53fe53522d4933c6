# A rotation in which eu-1 is on call until 2046, with a step that is taken at once and one that stays ahead.
route:
  receiver: unwatched
  group_by: [alertname]
  group_wait: 0s
  routes:
    - matchers: [team="db"]
      receiver: duty
      repeat_interval: 1h
      escalate: [{after: 1s, receiver: backup}, {after: 2h, receiver: everyone}]
    - {matchers: [team="shop"], receiver: everyone, escalate: [{after: 1s, receiver: broken}]}
receivers:
  - {name: unwatched}
  - {name: duty, on_call: [{receivers: [eu-1, eu-2], start: '2020-01-06 09:00', every: 1400w}]}
  - {name: backup, on_call: [{receivers: [eu-2]}]}
  - {name: eu-1, webhook_configs: &working [{url: 'RECEIVER/200'}]}
  - {name: eu-2, webhook_configs: *working}
  - {name: everyone, webhook_configs: *working}
  - {name: broken, webhook_configs: [{url: 'RECEIVER/403'}]}
heartbeats: [{name: backup, timeout: 25h}, {name: prometheus, timeout: 1h}]
