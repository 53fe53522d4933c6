# A shadow beside the Alertmanager object monitoring/main. It has its own namespace, because the operator's service
# alertmanager-operated selects all such pods of a namespace, and an alert that reaches only the shadow pages nobody.
apiVersion: v1
kind: Namespace
metadata:
  name: shadow
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: monitoring.coreos.com/v1
kind: Alertmanager
metadata: {name: shadow, namespace: shadow}
spec:
  # Add production's `externalUrl`, or the shadow sends dead links once it is promoted.
  image: registry.example.org/amserver:VERSION
  version: v0.35.0
  additionalArgs: [{name: shadow}]
  replicas: 1
  forceEnableClusterMode: true
  # NAMESPACE/NAME of the production object, or its own clusterLabel.
  clusterLabel: monitoring/main
  # A copy of production's Secret. Copy its `secrets` and `configMaps` in the same way.
  configSecret: alertmanager-main
  # They must select what production selects. These are the defaults of kube-prometheus-stack.
  alertmanagerConfigSelector: {}
  alertmanagerConfigNamespaceSelector: {}
  resources:
    requests: {cpu: 10m, memory: 100Mi}
    limits: {memory: 512Mi}
  securityContext:
    {runAsUser: 65534, runAsNonRoot: true, fsGroup: 65534, seccompProfile: {type: RuntimeDefault}}
  # Each change of this object replaces the pod, and so does a promotion.
  storage:
    volumeClaimTemplate:
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
