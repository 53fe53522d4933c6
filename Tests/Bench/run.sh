#!/usr/bin/env bash
# Measures AMServer and Alertmanager in the same run. A full run also writes .build-release/benchmarks.md;
# --page docs/reference/benchmarks.md puts the same into the manual. Then real Prometheus servers feed both
# programs, and --summary README.md puts that result into the README.
#   run.sh [options of ambench]     e.g. --only intake, --repeat 1, --list
#   run.sh --only prometheus        the second part alone
#   run.sh --only https [options of https_load.py]     the notifications over HTTPS alone
#   run.sh --previous               also compare with the previous release, and exit with 3 if a row is worse
# AMSERVER, ORIGINAL and PREVIOUS are paths of other programs to measure.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../Conformance/setup.sh"

[ -n "${AMSERVER:-}" ] || build_release amserver
[ -n "${ORIGINAL:-}" ] || fetch_original
programs=("${AMSERVER:-$server}" "${ORIGINAL:-$original/usr/bin/prometheus-alertmanager}")
[ -x /usr/bin/openssl ] || need_packages openssl
[ -x /usr/bin/python3 ] || need_packages python3

# Runs a script of this directory with both programs. $1: its name. The rest: its options.
measure() {
    use_test_packages
    PYTHONPATH=$root/Tests:$root/Tests/Conformance python3 "$root/Tests/Bench/$1" "${programs[@]}" "${@:2}"
}

measure_https() {
    use_conda_programs "$root/.build-conform-nginx" nginx=1
    measure https_load.py "$@"
}

if [ "${*:1:2}" = "--only https" ]; then
    measure_https "${@:3}"
    exit
fi

options=()
page=()
summary=()
previous=()
status=0
while [ $# -gt 0 ]; do
    case $1 in
    --summary) summary=("$1" "${2:?--summary needs a file}") && shift ;;
    --previous)
        program=${PREVIOUS:-$("$root/Tests/Conformance/previous_release.sh")}
        previous=("$1" "$program")
        ;;
    --page) page=("$1" "${2:?--page needs a file}") && options+=("$1") ;;
    *) options+=("$1") ;;
    esac
    shift
done

if [ "${options[*]}" != "--only prometheus" ]; then
    build_release ambench
    ambench=("$root/.build-release/release/ambench" --server "${programs[0]}" --server "${programs[1]}")
    ambench+=("${previous[@]}")
    for word in "${options[@]}"; do
        case $word in --only | --scale | --table | --list | --help) exec "${ambench[@]}" "${options[@]}" ;; esac
    done
    "${ambench[@]}" --table "$root/.build-release/benchmarks.md" "${options[@]}" || status=$?
    # After a worse row, the other measurements are still wanted.
    [ $status = 0 ] || [ $status = 3 ] || exit $status
    measure_https "${page[@]}"
fi

fetch_original
PATH=$original/usr/bin:$PATH measure prometheus_load.py "${summary[@]}" "${previous[@]}"
exit $status
