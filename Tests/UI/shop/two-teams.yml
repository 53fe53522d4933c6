# Two teams with weekly shifts from START, and a schedule that only a step names.
route:
  receiver: unwatched
  group_by: [alertname]
  group_wait: 0s
  group_interval: 1s
  routes:
    - {matchers: [team="db"], receiver: db}
    - {matchers: [team="web"], receiver: web}
receivers:
  - {name: unwatched}
  - name: db
    on_call: [{receivers: [db-1, db-2], start: START}]
    escalate: [{after: 15m, receiver: db-backup}, {after: 30m, receiver: db-lead}]
  - {name: db-backup, on_call: [{receivers: [db-3]}]}
  - {name: web, on_call: [{receivers: [web-1, web-2], start: START}]}
  - {name: db-1, user: dba@example.org, webhook_configs: &working [{url: 'RECEIVER/200'}]}
  - {name: db-2, user: second-dba@example.org, webhook_configs: *working}
  - {name: db-3, user: backup@example.org, webhook_configs: *working}
  - {name: db-lead, webhook_configs: *working}
  - {name: web-1, user: developer@example.org, webhook_configs: *working}
  - {name: web-2, webhook_configs: *working}
