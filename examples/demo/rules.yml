# Alerts shaped like those of kube-prometheus: the alerts of a rule share their summary, most labels say where
# the metric came from, and the description says which pod or node it is. `label_replace` stands in for metrics.

groups:
  - name: steady
    rules:
      - alert: Watchdog
        expr: vector(1)
        labels: {severity: none, cluster: demo}
        annotations:
          summary: Always fires, to show that alerts reach the server.
      - alert: KubePodCrashLooping
        expr: |
          label_replace(vector(1), "pod", "cart-7d9f8c6b54-x2k8p", "", "")
          or label_replace(vector(1), "pod", "cart-7d9f8c6b54-m4qzt", "", "")
          or label_replace(vector(1), "pod", "cart-7d9f8c6b54-r7wcn", "", "")
        labels:
          severity: warning
          cluster: demo
          namespace: shop
          container: cart
          reason: CrashLoopBackOff
          endpoint: http
          instance: 10.42.3.17:8080
          job: kube-state-metrics
          service: kube-state-metrics
        annotations:
          summary: Pod is crash looping.
          description: Pod shop/{{ $labels.pod }} keeps restarting.
      - alert: CheckoutErrorBudgetBurn
        expr: |
          label_replace(vector(1), "route", "/checkout/pay", "", "")
          or label_replace(vector(1), "route", "/checkout/confirm", "", "")
        labels: {severity: page, cluster: demo, namespace: shop, job: shop-services, slo: availability}
        annotations:
          summary: Checkout is burning its error budget.
          description: Requests to {{ $labels.route }} fail 14 times as often as the objective allows.

  # These two fire for twelve seconds of every half minute.
  - name: passing
    rules:
      - alert: NodeFilesystemAlmostOutOfSpace
        expr: vector(time() % 30) < 12
        labels:
          severity: critical
          cluster: demo
          instance: 10.0.4.21:9100
          job: node-exporter
          device: /dev/nvme1n1
          mountpoint: /var/lib/containerd
        annotations:
          summary: Filesystem has less than 3% space left.
          description: Filesystem /var/lib/containerd at 10.0.4.21:9100 has less than 3% of its space left.
      # Inhibited by the full disk, see inhibit_rules in alertmanager.yml.
      - alert: SlowRequests
        expr: vector(time() % 30) < 12
        labels: {severity: warning, cluster: demo, instance: '10.0.4.21:9100', job: node-exporter}
        annotations:
          summary: A node answers slowly.
          description: Requests to 10.0.4.21:9100 take longer than a second.
