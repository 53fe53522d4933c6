# Turns on the access file in the Secret amserver-access. Prometheus must send its token by now.
extraArgs:
  web.access-file: /etc/amserver-access/access.yml
  # Trusts the network, so apply network-policy.yaml first. With cluster TLS or one replica, remove this line.
  cluster.tls-config: ''
extraVolumes: [{name: access, secret: {secretName: amserver-access}}]
extraVolumeMounts: [{name: access, mountPath: /etc/amserver-access, readOnly: true}]
# The chart probes /, which now needs the permission `read`.
livenessProbe: {httpGet: {path: /-/healthy}}
readinessProbe: {httpGet: {path: /-/ready}}
