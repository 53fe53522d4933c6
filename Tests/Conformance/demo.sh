#!/usr/bin/env bash
# Runs Prometheus with firing rules, AMServer, and a receiver that prints its notifications.
#   demo.sh [--once]     Ctrl-C stops all. --once: uses free ports, and ends after an alert has fired and resolved.
# AMSERVER and PROMETHEUS are paths of other programs. Without a prometheus on the PATH, it fetches Debian's.
# The files are in examples/demo.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/setup.sh"

once=
[ "${1:-}" = --once ] && once=--once
need_programs
amserver=${AMSERVER:-}
[ -n "$amserver" ] || {
    build_release amserver
    amserver=$server
}
prometheus=${PROMETHEUS:-$(command -v prometheus || true)}
[ -n "$prometheus" ] || {
    "$root/Tests/Conformance/original.sh" "$original" || {
        echo "demo: put prometheus on the PATH; see https://prometheus.io/download/" >&2
        exit 1
    }
    prometheus=$original/usr/bin/prometheus
}

folder=$(mktemp -d)
children=()
end() {
    trap - EXIT INT TERM
    [ ${#children[@]} -eq 0 ] || kill "${children[@]}" 2>/dev/null || true
    wait 2>/dev/null || true
    rm -rf "$folder"
}
trap end EXIT
trap 'echo; echo "stopping"; exit 0' INT TERM

# The usual ports, or three free ones.
ports=(9090 9093 5001)
[ -z "$once" ] || read -r -a ports < <(python3 - <<'PY'
import socket
free = [socket.socket() for _ in range(3)]
for each in free:
    each.bind(("127.0.0.1", 0))
print(*[each.getsockname()[1] for each in free])
PY
)
for file in alertmanager.yml prometheus.yml rules.yml; do
    sed "s/127\.0\.0\.1:9093/127.0.0.1:${ports[1]}/; s/127\.0\.0\.1:5001/127.0.0.1:${ports[2]}/" \
        "$root/examples/demo/$file" >"$folder/$file"
done

fail() {
    echo "demo: $1" >&2
    tail -n 20 "$folder"/*.log >&2 || true
    exit 1
}

# Waits until a server is ready. $1: its port. $2: its process.
until_ready() {
    local try
    for try in $(seq 300); do
        python3 -c "import urllib.request as u; u.urlopen('http://127.0.0.1:$1/-/ready', timeout=2)" \
            2>/dev/null && return
        kill -0 "$2" 2>/dev/null || return 1
        sleep 0.1
    done
    return 1
}

python3 "$root/examples/demo/receiver.py" "${ports[2]}" $once &
receiver=$!
children+=($receiver)
"$amserver" --config.file="$folder/alertmanager.yml" --storage.path="$folder/data" \
    --web.listen-address="127.0.0.1:${ports[1]}" --cluster.listen-address= 2>"$folder/amserver.log" &
children+=($!)
until_ready "${ports[1]}" $! || fail "the server did not start"
# Prometheus drops what fires before it has found the server, and would send it again only after a minute.
"$prometheus" --config.file="$folder/prometheus.yml" --storage.tsdb.path="$folder/prometheus" \
    --rules.alert.resend-delay=5s --web.listen-address="127.0.0.1:${ports[0]}" 2>"$folder/prometheus.log" &
children+=($!)
until_ready "${ports[0]}" $! || fail "Prometheus did not start"

echo "Prometheus    http://127.0.0.1:${ports[0]}/alerts"
echo "Alertmanager  http://127.0.0.1:${ports[1]}/"
echo "Six alerts keep firing. Two more fire for twelve seconds of every half minute; one inhibits the other."
if [ -z "$once" ]; then
    echo "Ctrl-C stops all."
    wait $receiver || fail "the receiver ended"
    exit 0
fi
for try in $(seq 900); do
    kill -0 $receiver 2>/dev/null || break
    sleep 0.1
done
kill -0 $receiver 2>/dev/null && fail "there was no notification within 90 s"
wait $receiver || fail "there was a wrong notification"
echo "demo: an alert was notified as firing and as resolved"
