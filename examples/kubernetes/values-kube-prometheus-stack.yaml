# Add these to your values for the chart prometheus-community/kube-prometheus-stack.
alertmanager:
  podDisruptionBudget: {enabled: true, minAvailable: 2}
  alertmanagerSpec:
    image:
      registry: registry.example.org
      repository: amserver
      tag: VERSION
    # The version of Alertmanager that AMServer is compatible with. The operator chooses the flags by it.
    version: v0.35.0
    # It matches no origin, so other web sites cannot use the API. The operator cannot pass an empty value.
    additionalArgs: [{name: web.cors.origin, value: none}]
    replicas: 3
    resources:
      requests: {cpu: 10m, memory: 100Mi}
      limits: {memory: 512Mi}
    # Without a volume, overrides, acknowledgements and the history are lost when all pods are replaced at once.
    storage:
      volumeClaimTemplate:
        spec:
          accessModes: [ReadWriteOnce]
          resources:
            requests: {storage: 2Gi}

# The rules that prometheus-rule.sh prints take the place of the chart's, which have the same names. Apply them.
defaultRules:
  rules: {alertmanager: false}
