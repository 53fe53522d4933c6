#!/usr/bin/env bash
# Measures AMServer and Alertmanager in the same run. A full run also writes .build-release/benchmarks.md;
# --page docs/reference/benchmarks.md puts the same into the manual, and --summary README.md its first rows.
#   run.sh [options of ambench]     e.g. --only intake, --repeat 1, --list
# AMSERVER and ORIGINAL are paths of other programs to measure.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../Conformance/setup.sh"

build_release ambench
[ -n "${AMSERVER:-}" ] || build_release amserver
[ -n "${ORIGINAL:-}" ] || fetch_original

page=(--table "$root/.build-release/benchmarks.md")
for word in "$@"; do
    case $word in --only | --scale | --table | --list | --help) page=() ;; esac
done
[ -x /usr/bin/openssl ] || need_packages openssl
[ -x /usr/bin/python3 ] || need_packages python3
exec "$root/.build-release/release/ambench" --server "${AMSERVER:-$server}" \
    --server "${ORIGINAL:-$original/usr/bin/prometheus-alertmanager}" "${page[@]}" "$@"
