# Three nodes, for the chart alertmanager. These values work with Alertmanager too.
replicaCount: 3
# The chart probes /, which waits at most 15 s for the state of the other pods.
livenessProbe: {httpGet: {path: /-/healthy}}
readinessProbe: {httpGet: {path: /-/ready}}
# A new pod settles before the next one is replaced.
minReadySeconds: 15
extraArgs:
  # Otherwise the address of a replaced pod counts as a failed peer for six hours, which fires Alertmanager's usual rule.
  cluster.reconnect-timeout: 5m
podAntiAffinity: soft
podDisruptionBudget: {maxUnavailable: 1}
resources:
  requests: {cpu: 10m, memory: 100Mi}
  limits: {memory: 512Mi}
podSecurityContext:
  seccompProfile: {type: RuntimeDefault}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
