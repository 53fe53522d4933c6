# helm upgrade --install alertmanager prometheus-community/alertmanager --values values-alertmanager.yaml
image:
  repository: registry.example.org/amserver
  tag: VERSION
replicaCount: 3
# Give each installation its own label. While it is rolled out to a running cluster, notifications may come twice.
extraArgs:
  cluster.label: CLUSTER-NAME
  # It matches no origin, so other web sites cannot use the API.
  web.cors.origin: none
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
# The chart's 50Mi are meant for silences; AMServer also stores alerts and their history.
# Helm cannot resize the volumes of an existing release: leave this out there and expand the claims.
persistence:
  size: 2Gi
