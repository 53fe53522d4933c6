# Turns on the access file in the Secret amserver-access. Prometheus must send its token by now.
# Helm replaces lists, so add the secrets and flags that you have already.
alertmanager:
  alertmanagerSpec:
    secrets: [amserver-access]
    additionalArgs:
      - {name: web.access-file, value: /etc/alertmanager/secrets/amserver-access/access.yml}
      # Trusts the network, so apply network-policy.yaml first. With cluster TLS, remove this entry.
      # The "=" is a part of the name, because the operator writes a flag with an empty value without one.
      - {name: cluster.tls-config=}
