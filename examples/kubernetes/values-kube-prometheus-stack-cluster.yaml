# Three nodes, for the chart kube-prometheus-stack.
alertmanager:
  podDisruptionBudget: {enabled: true, minAvailable: 2}
  alertmanagerSpec:
    replicas: 3
    # A new pod settles before the next one is replaced.
    minReadySeconds: 15
    resources:
      requests: {cpu: 10m, memory: 100Mi}
      limits: {memory: 512Mi}
