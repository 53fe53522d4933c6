# Turns on the access file in the Secret amserver-access. Prometheus must send its token by now.
extraArgs:
  web.access-file: /etc/amserver-access/access.yml
extraVolumes: [{name: access, secret: {secretName: amserver-access}}]
extraVolumeMounts: [{name: access, mountPath: /etc/amserver-access, readOnly: true}]
# The chart probes /, which now needs the permission `read`.
livenessProbe: {httpGet: {path: /-/healthy}}
readinessProbe: {httpGet: {path: /-/ready}}
