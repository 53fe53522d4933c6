# The switch, for the chart prometheus-community/kube-prometheus-stack.
alertmanager:
  alertmanagerSpec:
    image:
      registry: registry.example.org
      repository: amserver
      tag: VERSION
    # The version of Alertmanager that AMServer is compatible with. The operator chooses the flags by it.
    version: v0.35.0
