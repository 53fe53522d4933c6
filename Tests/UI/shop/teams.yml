# Teams that share their groups, under a policy. The second group waits in the queue of the chat.
route: {receiver: chat, group_by: [alertname], group_wait: 0s}
receivers:
  - {name: chat, webhook_configs: [{url: 'RECEIVER/200', pause: 10m}]}
silence_policy: {max_duration: 45m, comment_pattern: 'OPS-[0-9]+', require_one_of: [alertname], max_alerts: 2}
