# One Prometheus of the chart kube-prometheus-stack for all tenants: an alert goes to the one that its label
# `tenant` names. Add an entry for each tenant, and its name to the first entry's list, as in "shop|search".
prometheus:
  prometheusSpec:
    # Take the tenants' rules and monitors, although they lack the label of the release.
    ruleSelectorNilUsesHelmValues: false
    podMonitorSelectorNilUsesHelmValues: false
    alertingEndpoints:
      # All other alerts, which include those about the tenants' servers.
      - {namespace: monitoring, name: alertmanager-operated, port: http-web,
         alertRelabelings: [{sourceLabels: [tenant], regex: shop, action: drop}]}
      - {namespace: shop, name: alertmanager-operated, port: web,
         alertRelabelings: [{sourceLabels: [tenant], regex: shop, action: keep}]}
