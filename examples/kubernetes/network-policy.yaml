# A peer needs no login, so only the servers of this namespace may reach their cluster port. prometheus-operator and
# the chart alertmanager both give their pods this label. Pods with a login also need `--cluster.tls-config=`.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: alertmanager-cluster-port, namespace: monitoring}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: alertmanager}}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: alertmanager}}
        # For a shadow, add its namespace:
        # - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shadow}}
      ports: [{port: 9094, protocol: TCP}, {port: 9094, protocol: UDP}]
    # All other ports stay open. Policies add up, so delete this rule if another policy restricts these pods.
    - ports:
        # Listed alone, so that alerts also arrive with a network plugin that ignores endPort.
        - {port: 9093, protocol: TCP}
        - {port: 1, endPort: 9093, protocol: TCP}
        - {port: 1, endPort: 9093, protocol: UDP}
        - {port: 9095, endPort: 65535, protocol: TCP}
        - {port: 9095, endPort: 65535, protocol: UDP}
