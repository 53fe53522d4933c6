# Three nodes, for the chart kube-prometheus-stack.
alertmanager:
  podDisruptionBudget: {enabled: true, minAvailable: 2}
  alertmanagerSpec:
    replicas: 3
    # A new pod settles before the next one is replaced.
    minReadySeconds: 15
    # Helm replaces lists, so add the flags that you have already.
    additionalArgs:
      # A restart of Prometheus resolves no alert of a rule with up to `for: 15m`. But if an alert expires without
      # being resolved, a problem that recurs within this time does not page again.
      - {name: alerts.resolve-grace, value: 20m}
      - {name: web.cors.origin, value: none}
    resources:
      requests: {cpu: 10m, memory: 100Mi}
      limits: {memory: 512Mi}
