# Three new nodes under prometheus-operator. `prometheus-rule.sh --all` prints the rules that watch them.
# In an Alertmanager object that you have, change only `image` and `version`: another `storage` stops all pods at once.
apiVersion: monitoring.coreos.com/v1
kind: Alertmanager
metadata: {name: main, namespace: monitoring}
spec:
  image: registry.example.org/amserver:VERSION
  # The version of Alertmanager that AMServer is compatible with. The operator chooses the flags by it.
  version: v0.35.0
  replicas: 3
  # A new pod settles before the next one is replaced.
  minReadySeconds: 15
  resources:
    requests: {cpu: 10m, memory: 100Mi}
    limits: {memory: 512Mi}
  securityContext:
    {runAsUser: 65534, runAsNonRoot: true, fsGroup: 65534, seccompProfile: {type: RuntimeDefault}}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector: {matchLabels: {alertmanager: main}}
  # Without a volume, each rollout erases the history, and all state is lost when all pods stop together.
  storage:
    volumeClaimTemplate:
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: alertmanager-main, namespace: monitoring}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {alertmanager: main}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: alertmanager-main, namespace: monitoring}
spec:
  selector:
    matchLabels: {alertmanager: main}
  podMetricsEndpoints:
    - port: web
