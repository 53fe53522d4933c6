#!/usr/bin/env bash
# Compares AMServer with Alertmanager, then runs the tests that only AMServer can pass.
#   run.sh [api] [notify] [amtool] [import] [kill9] [disk] [openapi] [tracing] [signatures] [calls] [buttons] [calendar] [mesh]     default: all except import
# AMSERVER, AMTOOL, ORIGINAL and ORIGINAL_AMTOOL are paths of alertmanager programs; the last two are for Alertmanager. Exit code 1:
# a test failed, or there is a difference that differences.tsv does not list.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/setup.sh"
here=$root/Tests/Conformance
[ $# -gt 0 ] || set -- api notify amtool kill9 disk openapi tracing signatures calls buttons calendar mesh

need_programs
amserver=${AMSERVER:-}
[ -n "$amserver" ] || {
    build_release amserver
    amserver=$server
}
alertmanager=${ORIGINAL:-}
client=${AMTOOL:-}
case " $* " in *" amtool "* | *" import "*)
    [ -n "$client" ] || {
        build_release amtool
        client=$(dirname "$server")/amtool
    }
    ;;
esac
alertmanager_client=${ORIGINAL_AMTOOL:-}
case " $* " in *" api "* | *" notify "* | *" amtool "* | *" import "* | *" mesh "*)
    [ -n "$alertmanager" ] || {
        fetch_original && alertmanager=$original/usr/bin/prometheus-alertmanager ||
            echo "Alertmanager cannot be fetched: the parts that need it are skipped" >&2
    }
    [ -n "$alertmanager_client" ] || alertmanager_client=$(dirname "$alertmanager")/amtool
    ;;
esac

failed=()
part() {
    local name=$1
    shift
    printf '\n== %s\n' "$name"
    python3 "$@" || failed+=("$name")
}

for name in "$@"; do
    case $name in api | notify | amtool | import) [ -n "$alertmanager" ] || {
        printf '\n== %s: skipped, there is no Alertmanager\n' "$name"
        continue
    } ;; esac
    case $name in
    api) part "the API" "$here/replay_api.py" "$amserver" "$alertmanager" ;;
    notify) part "webhook notifications" "$here/replay_notify.py" "$amserver" "$alertmanager" ;;
    amtool) part "amtool" "$here/amtool.py" "$amserver" "$client" "$alertmanager" "$alertmanager_client" ;;
    import) part "import of 10,000 silences" "$here/import_silences.py" "$amserver" "$client" "$alertmanager" "$alertmanager_client" ;;
    kill9) part "kill -9 at random moments" "$here/kill9.py" "$amserver" ;;
    disk) part "a full disk" "$here/disk_full.py" "$amserver" ;;
    openapi)
        use_python_packages "$root/.build-conform" "$here/requirements.txt"
        part "api/openapi.yaml" "$here/openapi.py" "$amserver"
        ;;
    tracing)
        use_python_packages "$root/.build-conform" "$here/requirements.txt"
        part "tracing" "$here/tracing.py" "$amserver" ${alertmanager:+"$alertmanager"}
        ;;
    signatures)
        use_python_packages "$root/.build-conform" "$here/requirements.txt"
        part "signed webhooks" "$here/signatures.py" "$amserver"
        ;;
    calls)
        use_python_packages "$root/.build-conform" "$here/requirements.txt"
        part "calls and receipts" "$here/calls.py" "$amserver"
        ;;
    buttons)
        use_python_packages "$root/.build-conform" "$here/requirements.txt"
        part "buttons in Slack and Telegram" "$here/buttons.py" "$amserver"
        ;;
    calendar)
        use_python_packages "$root/.build-conform" "$here/requirements.txt"
        part "calendars of turns" "$here/calendar_feed.py" "$amserver"
        ;;
    mesh) part "clusters" "$here/mesh.py" "$amserver" "${alertmanager:--}" ;;
    *)
        echo "there is no part $name; there are api, notify, amtool, import, kill9, disk, openapi, tracing, signatures, calls, buttons, calendar and mesh" >&2
        exit 2
        ;;
    esac
done
part "docs/compatibility.md has all intended differences" "$here/differences.py"

printf '\n'
if [ ${#failed[@]} -gt 0 ]; then
    printf 'failed: %s\n' "${failed[@]}"
    exit 1
fi
echo "all passed"
