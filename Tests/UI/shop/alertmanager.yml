# The shop of the tests and pictures. RECEIVER stands for the address of the test's webhook receiver.
# Alertmanager gets this file without the lines that are marked "own".
route:
  receiver: mail-platform
  group_by: [alertname, cluster, namespace]
  group_wait: 0s
  routes:
    - {matchers: [severity=~"critical|page"], receiver: pager, repeat_interval: 1h, continue: true,
       escalate: [{after: 15m, receiver: backup}],  # own
      }
    - {matchers: [team="data"], receiver: mail-data, group_by: [team], mute_time_intervals: [migration]}
    - matchers: [team=~"shop|payments|logistics"]
      receiver: chat-shop
      routes:
        - {matchers: [team="payments"], receiver: chat-payments}
    - {matchers: [team="db"], receiver: chat-db}
    - {matchers: [team="sales"], receiver: mail-data, active_time_intervals: [office-hours]}
receivers:
  - {name: mail-platform, webhook_configs: &working [{url: 'RECEIVER/200'}]}
  - {name: mail-data, webhook_configs: *working}
  - {name: pager, webhook_configs: *working}
  - {name: chat-shop, webhook_configs: *working}
  - {name: chat-db, webhook_configs: *working}
  - {name: chat-payments, webhook_configs: [{url: 'RECEIVER/403'}]}
  - {name: phone-1, webhook_configs: *working,
     twilio_configs: &call [{api_url: 'RECEIVER/200', account_sid: AC1, auth_token: x, from: '+15005550006',  # own
                             to: '+15005550001', call: true, after: 5m}],  # own
    }
  - {name: phone-2, webhook_configs: *working,
     twilio_configs: *call,  # own
    }
  - {name: backup, on_call: [{receivers: [phone-1, phone-2], start: '2026-01-05 09:00'}]}  # own
heartbeats: [{name: prometheus-eu, timeout: 6h}, {name: backup-orders, timeout: 25h}]  # own
inhibit_rules:
  - source_matchers: [alertname="KubeNodeUnreachable"]
    target_matchers: [alertname!="KubeNodeUnreachable"]
    equal: [cluster, node]
time_intervals:
  - {name: migration, time_intervals: [{years: ['2020:2099']}]}
  - name: office-hours
    time_intervals:
      - weekdays: ['monday:friday']
        times: [{start_time: '09:00', end_time: '17:00'}]
        location: Europe/Berlin
