# Routes like those of kube-prometheus, which group by namespace alone. The first routes are those that the
# Prometheus Operator adds for the AlertmanagerConfig of a team. It names their receivers NAMESPACE/CONFIG/RECEIVER.
route:
  receiver: Default
  group_by: [namespace]
  group_wait: 0s
  repeat_interval: 12h
  routes:
    - matchers: [namespace="payments-production"]
      receiver: payments-production/payments-alert-routing/primary-on-call
      group_by: [alertname, namespace]
      escalate: [{after: 15m, receiver: payments-production/payments-alert-routing/slack-incidents}]
      continue: true
    - matchers: [namespace="checkout-production"]
      receiver: checkout-production/checkout-alert-routing/slack-checkout-alerts
      group_by: [alertname, namespace]
      continue: true
    - matchers: [namespace="search-indexing-production"]
      receiver: search-indexing-production/search-alert-routing/failing-webhook
      group_by: [job]
      continue: true
    - {matchers: [alertname="Watchdog"], receiver: Watchdog}
    - {matchers: [alertname="InfoInhibitor"], receiver: 'null'}
    - {matchers: [severity="critical"], receiver: Critical}
    - {matchers: [namespace="customer-portal-staging"], active_time_intervals: [office-hours]}
    - {matchers: [namespace="data-warehouse-ingestion"], mute_time_intervals: [warehouse-migration]}
receivers:
  - {name: Default, webhook_configs: &working [{url: 'RECEIVER/200'}]}
  - {name: Critical, webhook_configs: *working}
  - {name: Watchdog}
  - {name: 'null'}
  - {name: checkout-production/checkout-alert-routing/slack-checkout-alerts, webhook_configs: *working}
  - {name: payments-production/payments-alert-routing/slack-incidents, webhook_configs: *working}
  - {name: search-indexing-production/search-alert-routing/failing-webhook, webhook_configs: [{url: 'RECEIVER/403'}]}
  - {name: payments-engineer-europe@example.org, webhook_configs: *working}
  - {name: payments-engineer-americas@example.org, webhook_configs: *working}
  - name: payments-production/payments-alert-routing/primary-on-call
    on_call:
      - receivers: [payments-engineer-europe@example.org, payments-engineer-americas@example.org]
        start: 'START'
heartbeats: [{name: prometheus-kube-prometheus-stack-prometheus-0, timeout: 6h}]
inhibit_rules:
  - {source_matchers: [severity="critical"], target_matchers: [severity=~"warning|info"], equal: [namespace, alertname]}
  - {source_matchers: [severity="warning"], target_matchers: [severity="info"], equal: [namespace, alertname]}
  - {source_matchers: [alertname="InfoInhibitor"], target_matchers: [severity="info"], equal: [namespace]}
# The years make the alerts' states the same on whichever day a test runs.
time_intervals:
  - {name: warehouse-migration, time_intervals: [{years: ['2020:2099']}]}
  - name: office-hours
    time_intervals: [{years: ['2099'], weekdays: ['monday:friday'], times: [{start_time: '09:00', end_time: '17:00'}]}]
