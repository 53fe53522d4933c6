#!/bin/sh
# Prints monitoring/rules.yml as a PrometheusRule. The arguments are the labels that your Prometheus selects rules by:
#   prometheus-rule.sh release=kube-prometheus-stack | kubectl apply --namespace=monitoring --filename=-
set -eu
rules=$(cat "$(dirname "$0")/../../monitoring/rules.yml")
labels='app.kubernetes.io/name: amserver'
for label; do
    case $label in
    ?*=*) labels="$labels, ${label%%=*}: '${label#*=}'" ;;
    *) echo "$0: $label is not a label of the form NAME=VALUE" >&2 && exit 2 ;;
    esac
done
cat <<END
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: amserver
  labels: {$labels}
spec:
END
printf '%s\n' "$rules" | sed 's/^./  &/'
