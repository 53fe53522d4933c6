# Passes the alerts of Mimir's and Loki's rulers to the Alertmanager in the namespace that X-Scope-OrgID names.
# Give the rulers http://alert-router.monitoring.svc:8080 as their Alertmanager. A new tenant needs no change here.
apiVersion: v1
kind: ConfigMap
metadata: {name: alert-router, namespace: monitoring}
data:
  default.conf: |
    map $http_x_scope_orgid $tenant {
        "~^[a-z0-9-]{1,63}$" $http_x_scope_orgid;
        default              monitoring;
    }
    server {
        listen 8080;
        # Names are looked up for each request, so a tenant that is gone cannot keep nginx from starting.
        resolver kube-dns.kube-system.svc.cluster.local valid=5s;
        resolver_timeout 2s;
        client_max_body_size 128m;
        access_log off;
        # One node is enough, since they share alerts. A ruler waits for 10 seconds.
        proxy_connect_timeout 1s;
        proxy_read_timeout 3s;
        proxy_next_upstream error timeout http_503 non_idempotent;

        location = /api/v2/alerts {
            limit_except POST { deny all; }
            proxy_pass http://alertmanager-operated.$tenant.svc.cluster.local:9093;
            error_page 502 = @main;
        }
        # The tenant has no servers, or none of them runs.
        location @main {
            set $main monitoring;
            proxy_pass http://alertmanager-operated.$main.svc.cluster.local:9093;
        }
        location = /ready { return 200; }
        location / { return 404; }
    }
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: alert-router, namespace: monitoring}
spec:
  replicas: 3
  selector:
    matchLabels: {app: alert-router}
  template:
    metadata:
      labels: {app: alert-router}
    spec:
      automountServiceAccountToken: false
      securityContext: {runAsUser: 101, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app: alert-router}}
      containers:
        - name: nginx
          image: docker.io/nginxinc/nginx-unprivileged:stable-alpine
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {httpGet: {path: /ready, port: http}}
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 256Mi}
          securityContext:
            {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: config, mountPath: /etc/nginx/conf.d}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: config, configMap: {name: alert-router}}
        - {name: tmp, emptyDir: {}}
---
apiVersion: v1
kind: Service
metadata: {name: alert-router, namespace: monitoring}
spec:
  selector: {app: alert-router}
  ports: [{name: http, port: 8080, targetPort: http}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: alert-router, namespace: monitoring}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: alert-router}
