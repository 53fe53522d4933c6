# Like kube-prometheus, it does not group by `alertname`.
route:
  receiver: default
  group_by: [namespace]
  routes:
    - {receiver: critical, matchers: [severity=critical]}
receivers:
  - name: default
  - name: critical
