# The tenant "shop" under prometheus-operator: three nodes with their own on-call, Watchdog and history.
# For another tenant, replace "shop" everywhere. The URLs are in a Secret of their own:
#   kubectl create secret generic pagers --namespace=shop --from-literal=first=URL --from-literal=second=URL \
#     --from-literal=lead=URL --from-literal=outside=URL
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: monitoring.coreos.com/v1
kind: Alertmanager
metadata: {name: shop, namespace: shop}
spec:
  image: registry.example.org/amserver:VERSION
  version: v0.35.0
  replicas: 3
  externalUrl: https://shop.alerts.example.org
  # Without alertmanagerConfigSelector the operator passes the file on unread, so it may have AMServer's settings.
  configSecret: alertmanager-shop
  secrets: [pagers]
  enableFeatures: [event-recorder]
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {memory: 512Mi}
  securityContext:
    {runAsUser: 65534, runAsNonRoot: true, fsGroup: 65534, seccompProfile: {type: RuntimeDefault}}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector: {matchLabels: {alertmanager: shop}}
  storage:
    volumeClaimTemplate:
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
---
apiVersion: v1
kind: Secret
metadata: {name: alertmanager-shop, namespace: shop}
stringData:
  alertmanager.yaml: |
    route:
      receiver: duty
      group_by: [alertname, service]
      group_wait: 30s
      routes:
        # A service outside calls the tenant when this stops arriving.
        - {matchers: ['alertname="TenantWatchdog"'], receiver: outside, group_interval: 1m, repeat_interval: 2m}
    heartbeats:
      - name: rules
        matchers: ['alertname="TenantWatchdog"']
        timeout: 5m
        annotations: {summary: The alerts of shop no longer arrive.}
    receivers:
      - name: duty
        on_call: [{receivers: [first, second], start: 2026-01-05 09:00, every: 1w}]
        escalate: [{after: 15m, receiver: lead}]
      - {name: first, webhook_configs: [{url_file: /etc/alertmanager/secrets/pagers/first}]}
      - {name: second, webhook_configs: [{url_file: /etc/alertmanager/secrets/pagers/second}]}
      - {name: lead, webhook_configs: [{url_file: /etc/alertmanager/secrets/pagers/lead}]}
      - name: outside
        webhook_configs: [{url_file: /etc/alertmanager/secrets/pagers/outside, send_resolved: false}]
    event_recorder:
      kafka_outputs: [{brokers: ['kafka.example.org:9092'], topic: alert-events, compression: zstd}]
---
# Whatever evaluates the tenant's rules must evaluate this one. Its name differs from the Watchdog of "main",
# so that it cannot hide a missing Watchdog there.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {name: watchdog, namespace: shop}
spec:
  groups:
    - name: watchdog
      rules:
        - alert: TenantWatchdog
          expr: vector(1)
          labels: {tenant: shop}
          annotations: {summary: This alert always fires. It belongs to the servers of shop.}
---
# Only the tenant's own servers may join its cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: alertmanager-shop-cluster-port, namespace: shop}
spec:
  podSelector: {matchLabels: {alertmanager: shop}}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {matchLabels: {alertmanager: shop}}
      ports: [{port: 9094, protocol: TCP}, {port: 9094, protocol: UDP}]
    # All other ports stay open. Policies add up, so delete this rule if another policy restricts these pods.
    - ports:
        # Listed alone, so that alerts also arrive with a network plugin that ignores endPort.
        - {port: 9093, protocol: TCP}
        - {port: 1, endPort: 9093, protocol: TCP}
        - {port: 1, endPort: 9093, protocol: UDP}
        - {port: 9095, endPort: 65535, protocol: TCP}
        - {port: 9095, endPort: 65535, protocol: UDP}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: alertmanager-shop, namespace: shop}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {alertmanager: shop}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: alertmanager-shop, namespace: shop}
spec:
  selector:
    matchLabels: {alertmanager: shop}
  podMetricsEndpoints:
    - port: web
