#!/bin/bash
# The checks that a release needs beyond .ci/run. Some measure time, so nothing else should run on the machine.
# Arguments: the steps to run; none: all. It lists what it has skipped, such as tests that need root.
# The last line is "N passed, N failed". The exit status is 0 only if something passed and nothing failed.
# shellcheck disable=SC2317,SC2329 # `check` calls the functions.
set -u -o pipefail
cd "$(dirname "$0")/.." || exit
unset ONLY FILTER AM_TESTS AM_LONG_TESTS

steps=(comparisons mesh kill9 memcheck health upgrade packaging scanners code-order simulation swift-test)
for step in "$@"; do
    [[ " ${steps[*]} " == *" $step "* ]] && continue
    echo "release-check: there is no step $step; the steps are: ${steps[*]}" >&2
    exit 2
done

source scripts/steps.sh release-check
source scripts/test-steps.sh

# Runs the package's tests as an editor or a newcomer does, without the options of swift.sh.
plain_swift_test() {
    NO_COLOR=1 swift test >"$logs/swift-test" 2>&1
    local status=$?
    without_progress "$logs/swift-test" | grep -av '^\[[0-9]*/[0-9]*\] ' | tail -400
    return "$status"
}

# $1: the step. $2: a class in Tests/Release.
release_tests() {
    if [ "$(id -u)" = 0 ]; then check "$1" Tests/Release/run.sh "$2"; else skip "$1" "needs root"; fi
}

run_step() {
    case $1 in
    comparisons) run_tests "$1" scenarios api notify amtool ;;
    mesh | kill9 | memcheck | health) run_tests "$1" scenarios "$1" ;;
    upgrade) run_tests "$1" scenarios procedures ;;
    packaging) release_tests "$1" Packaging ;;
    scanners) release_tests "$1" Scanners ;;
    code-order) release_tests "$1" Memory ;;
    simulation) test_simulation_optimized ;;
    swift-test) check "$1" plain_swift_test ;;
    esac
}

must "setup" scripts/setup.sh iproute2 || finish
for step in "${steps[@]}"; do
    if [[ $# = 0 || " $* " == *" $step "* ]]; then run_step "$step"; else skip "$step" "not selected"; fi
done
junit skipped "$results"
finish
