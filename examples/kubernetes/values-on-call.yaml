# On-call under the chart kube-prometheus-stack; use it together with values-kube-prometheus-stack.yaml.
# The URLs of the pagers are in a Secret of their own:
#   kubectl create secret generic pagers --from-literal=first=URL --from-literal=second=URL \
#     --from-literal=lead=URL
alertmanager:
  alertmanagerSpec:
    # The operator mounts each at /etc/alertmanager/secrets/NAME.
    secrets: [on-call, pagers]
    additionalArgs:
      - {name: config.dir, value: /etc/alertmanager/secrets/on-call}

  # The main file. The operator reads it as Alertmanager does, so it has no setting of AMServer.
  config:
    route:
      receiver: "null"
      group_by: [namespace, alertname]
      group_wait: 30s
      routes:
        - {matchers: ['alertname="Watchdog"'], receiver: "null"}
        - {matchers: ['severity="critical"'], receiver: duty}
    receivers:
      - name: "null"
      # A placeholder: on-call.yml fills it.
      - name: duty

  extraSecret:
    name: on-call
    data:
      on-call.yml: |
        receivers:
          - name: duty
            on_call:
              - {receivers: [first, second], start: 2026-01-05 09:00, every: 1w}
            escalate:
              - {after: 15m, receiver: lead}
          - {name: first, webhook_configs: [{url_file: ../pagers/first}]}
          - {name: second, webhook_configs: [{url_file: ../pagers/second}]}
          - {name: lead, webhook_configs: [{url_file: ../pagers/lead}]}
