# shellcheck shell=bash disable=SC2154 # steps.sh sets `logs` and `report`.
# To be sourced by test.sh, after steps.sh: functions that run Swift tests and simulations.

# Runs simulations for `run_tests`. The seeds are fixed, so that a commit does not fail for a bug that it has not
# introduced. New seeds run weekly.
# $1: the path of amsim. $2: simulated hours, slow, queues, pager, on-call, or one of its features. $3 and $4: the first and last seed.
simulate() {
    local log=$logs/sim-$2-$3
    timeout 1800 "$1" "$3" "$2" $(($4 - $3 + 1)) "junit=$report" >"$log" 2>&1 && return
    # The errors of a seed are indented.
    grep -B1 -A6 -E '^[ \t]+[^ \t]' "$log" | head -60
    tail -3 "$log"
    echo "sim: to replay one, run: make sim SEED=… HOURS=$2"
    return 1
}

# Prints a log of tests without the messages that one started or passed. Such a message has several lines if the
# test's argument has. If the run did not end, it prints the last test that started: in a serial run, that is the
# one that crashed or hangs.
without_progress() {
    awk '
        /^◇ / { starting = 1; last = "" }
        starting { last = last $0 "\n"; starting = !/ started\.$/; quiet = 1; next }
        /^(✔|✘) Test run with / { last = "" }
        /^✔ / || /skipped: .*AM_LONG_TESTS/ { quiet = 1; next }
        /^↳ / && quiet { next }
        { quiet = 0; print }
        END { printf "%s", last }
    ' "$1"
}

# Writes the results of a test program that has crashed or hung, and so has left none: the tests that had failed, and
# the last one that started. $1: its log. $2: its exit status.
record_early_end() {
    local name count=0
    while read -r name; do
        junit record "${report%.xml}-failure-$((++count)).xml" "$name" 1
    done < <(sed -n 's/^✘ Test \(.*\) failed after .*/\1/p' "$1")
    name=$(sed -nE '/^◇ Test (run|case) /d; s/^◇ Test (.*) started\.$/\1/p' "$1" | tail -1)
    junit record "$report" "a test program ended early with status $2${name:+, after starting $name}; see $1" 1
}

# Runs a test program for `run_tests`, and prints what went wrong. `swift test` would lock the build directory against
# a second run. $1: the name of the log. The rest: the command.
swift_tests() {
    timeout 3000 "${@:2}" --xunit-output "$report" >"$logs/$1" 2>&1
    local status=$?
    without_progress "$logs/$1" | tail -400
    # 69: no test matches.
    [ $status = 69 ] || grep -qs '</testsuites>' "$report" || record_early_end "$logs/$1" $status
    return $status
}

# Runs all tests of the simulation in an optimized build, which its long tests need. Fails only if the build does.
test_simulation_optimized() {
    AM_TESTS=SimulationTests,amsim must "optimized build" scripts/swift.sh optimized build --build-tests || return
    run_tests "simulation tests" swift_tests simulation-tests \
        env AM_LONG_TESTS=1 .build-optimized/release/AMServerPackageTests.xctest --testing-library swift-testing || true
}
