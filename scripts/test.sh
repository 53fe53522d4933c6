#!/bin/bash
# The checks for each change: lint, build, tests, simulation.
# The last line is "N passed, N failed". The exit status is 0 only if something passed and nothing failed.
set -u -o pipefail
cd "$(dirname "$0")/.."
source scripts/steps.sh

passed=0
failed=0
skipped=0
logs=.build-logs
mkdir -p "$logs"

finish() {
    echo
    [ "$skipped" -eq 0 ] || echo "$skipped skipped"
    echo "$passed passed, $failed failed"
    [ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
    exit $?
}

# Runs a step that counts only if it fails. $1: its title. The rest: the command.
must() {
    timed "$@" </dev/null || {
        failed=$((failed + 1))
        return 1
    }
}

# Adds the counts of a run of the test program. Without its summary, nothing shows that any test ran.
# $1: its output. $2: its exit status.
count_tests() {
    local summary ran broken left_out
    summary=$(sed -E 's/\x1b\[[0-9;]*m//g' "$1" |
        grep -E 'Test run with [0-9]+ tests?( in [0-9]+ suites?)? (passed|failed)' | tail -1)
    if [ -z "$summary" ]; then
        echo "test: the test program exited with status $2 and without a summary: it crashed or ran no test" >&2
        failed=$((failed + 1))
        return
    fi
    ran=$(sed -E 's/.*Test run with ([0-9]+) tests?.*/\1/' <<<"$summary")
    broken=$(sed -E 's/\x1b\[[0-9;]*m//g' "$1" | grep -vE '^[^ ]+ Test (run with|case passing) ' |
        grep -cE '^[^ ]+ Test ([^ ]|[^ ].*[^ ]) failed after [0-9.]+ seconds? with [0-9]+ issues?')
    if [ "$broken" -eq 0 ] && { [ "$2" -ne 0 ] || grep -q ' failed after ' <<<"$summary"; }; then broken=1; fi
    if [ "$ran" -eq 0 ]; then
        echo "test: no test ran" >&2
        broken=1
    fi
    left_out=$(sed -E 's/\x1b\[[0-9;]*m//g' "$1" | grep -cE '^[^ ]+ Test .* skipped(\.|: .*)$')
    failed=$((failed + broken))
    skipped=$((skipped + left_out))
    passed=$((passed + (ran > broken + left_out ? ran - broken - left_out : 0)))
}

# Runs simulations and adds their counts. For each seed, amsim prints a line "seed …" and indented errors.
# $1: the first seed. $2: simulated hours, on-call, or one of its features. $3: number of seeds.
simulate() {
    local status worlds broken
    timeout 900 .build-sim/release/amsim "$1" "$2" "$3" >"$logs/sim" 2>&1 </dev/null
    status=$?
    worlds=$(grep -c '^seed ' "$logs/sim")
    broken=$(awk '/^seed /{seen = 0} /^[ \t]+[^ \t]/{if (!seen) n++; seen = 1} END{print n + 0}' "$logs/sim")
    if [ "$worlds" -lt "$3" ]; then
        echo "sim: only $worlds of $3 simulations finished (status $status)" >&2
        broken=$((broken + 1))
    elif [ "$status" -ne 0 ] && [ "$broken" -eq 0 ]; then
        broken=1
    fi
    if [ "$broken" -ne 0 ]; then
        grep -B1 -A6 -E '^[ \t]+[^ \t]' "$logs/sim" | head -60
        tail -3 "$logs/sim"
        echo "sim: to replay one, run: make sim SEED=… HOURS=$2"
    fi
    failed=$((failed + broken))
    passed=$((passed + (worlds > broken ? worlds - broken : 0)))
}

# Runs tests one after the other: in one process, those that compute would delay those that wait for a
# response. `swift test` would lock the build folder against a second run.
# $1: the name of the log. $2: the folder of the test program. The rest: its options.
run_tests() {
    timeout 1500 "$2/AMServerPackageTests.xctest" --testing-library swift-testing --no-parallel \
        "${@:3}" </dev/null >"$logs/$1" 2>&1
}

# Prints a log of tests without the messages that one started or passed. Such a message has several lines if the
# test's argument has. If the run did not end, the last test that started is the one that crashed or hangs.
without_progress() {
    awk '
        /^◇ / { starting = 1; last = "" }
        starting { last = last $0 "\n"; starting = !/ started\.$/; quiet = 1; next }
        /^(✔|✘) Test run with / { last = "" }
        /^✔ / { quiet = 1; next }
        /^↳ / && quiet { next }
        { quiet = 0; print }
        END { printf "%s", last }
    ' "$1"
}

# Prints what went wrong in a run of tests, and adds its counts. $1: the name of its log. $2: its exit status.
report_tests() {
    without_progress "$logs/$1" | tail -400
    count_tests "$logs/$1" "$2"
    echo "tests: $passed passed, $failed failed"
}

# Two processes, one for each core.
test_modules() {
    local network='^(AMNet|AMServer|AMClient)Tests\.' others
    run_tests other-tests .build-debug/debug --skip "$network" &
    others=$!
    run_tests network-tests .build-debug/debug --filter "$network"
    report_tests network-tests $?
    wait "$others"
    report_tests other-tests $?
}

test_engine() {
    run_tests engine-tests .build-sim/release
    report_tests engine-tests $?
}

check_modules() {
    if must "lint" swift format lint --strict -p -r Sources Tests Package.swift; then
        passed=$((passed + 1))
    else
        echo "lint: make format corrects most of it" >&2
    fi
    must "lint of Python" scripts/lint-python.sh && passed=$((passed + 1))
    must "links of the manual" python3 Tests/Manual/links.py && passed=$((passed + 1))
    # The tests of the engine are left to the other half. Those of the server also start amtool.
    AM_TESTS=$(basename --multiple Tests/*Tests | grep -vxE 'AMCoreTests|AMGossipTests|SimulationTests' | paste -sd,)
    export AM_TESTS
    must "build" scripts/swift.sh debug build --build-tests --explicit-target-dependency-import-check error || return
    must "generated pages of the manual" scripts/docs.sh --check && passed=$((passed + 1))
    timed "tests" test_modules
}

# The tests of the engine simulate days, so they run optimised.
check_engine() {
    must "build of the engine, optimised" scripts/swift.sh engine build --build-tests || return
    timed "tests of the engine" test_engine

    # The seeds are fixed, so that a commit does not fail for a fault that it has not made. New ones run weekly.
    local first=${SIM_SEED:-1} hours=${SIM_HOURS:-2} worlds=${SIM_WORLDS:-40}
    timed "simulation: $worlds seeds from $first, $hours h each" simulate "$first" "$hours" "$worlds"
    timed "simulation: $((3 * worlds)) on-call seeds from $first" simulate "$first" on-call $((3 * worlds))
    timed "simulation: 3 storms from $first" simulate "$first" storm 3
}

must "setup" scripts/setup.sh || finish

# Each half often uses one core only, so they run side by side. The engine's output follows the other.
rm -f "$logs/engine-counts"
(
    trap - INT # A background job would ignore Ctrl-C.
    check_engine
    echo "$passed $failed $skipped" >"$logs/engine-counts"
) >"$logs/engine" 2>&1 &
engine=$!
check_modules
tail --lines=+1 --follow --pid="$engine" "$logs/engine"
read -r good bad left_out <"$logs/engine-counts" || { good=0 && bad=1 && left_out=0; }
skipped=$((skipped + left_out))
passed=$((passed + good))
failed=$((failed + bad))
finish
