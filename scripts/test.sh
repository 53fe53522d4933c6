#!/bin/bash
# The checks for each change, all in the debug build: lint, tests and a few simulations.
# AM_LONG_TESTS=1 adds the long tests, and runs those of the simulation and further seeds in an optimized build.
# If AMSIM names an optimized amsim, that runs the seeds, and the simulation's long tests and their build are left out.
# REPEAT=N builds once, runs the Swift tests of the debug build N times, and lists each test that ever failed.
# With ONLY or FILTER it runs only tests:
#   ONLY=AMCore,amtool    those of these modules
#   FILTER=REGEX          those whose module, suite, name or file matches, including long ones
# The last line is "N passed, N failed". The exit status is 0 only if something passed and nothing failed.
set -u -o pipefail
cd "$(dirname "$0")/.."
source scripts/steps.sh test
source scripts/test-steps.sh

program=(.build-debug/debug/AMServerPackageTests.xctest --testing-library swift-testing)
all_targets=$(basename --multiple Tests/*Tests)

# Prints the test target for a name in ONLY, such as AMCore, AMCoreTests or amtool.
test_target() {
    case ${1,,} in
    ammessages | amsupport) echo AMBytesTests ;;
    ammodel) echo AMCoreTests ;;
    amhttpclient) echo AMNetTests ;;
    amsystem) echo AMStoreTests AMServerTests ;;
    amsimulation | amsim) echo SimulationTests ;;
    *) grep -ixF -e "$1" -e "$1Tests" <<<"$all_targets" ;;
    esac
}

# Prints the group of a test target. Each group has a process, so that tests that compute do not delay those that
# wait for a response. Pure tests use no clock, socket or state of the process, so they can run on all cores.
group_of() {
    case ${1%Tests} in
    AMBytes | AMText | AMTemplate | AMGossip | AMCore | AMWeb | Simulation | SourceRule) echo pure ;;
    AMNet | AMServer | AMClient) echo network ;;
    AMStore) echo storage ;;
    *) echo other ;;
    esac
}

# $1: the group. The rest: the command. `run` is the number of a repetition, and is unset in the first run.
run_group() {
    run_tests "$1 tests${run:+, run $run}" swift_tests "$1-tests${run:+-$run}" "${@:2}"
    # 69: no test matches. FILTER may select tests of only some groups.
    [ $? -ne 69 ] || [ -z "${FILTER:-}" ] || rm -f "$results/$1"-tests*.xml
}

# Prints how the pure tests run. Threads take a fifth more CPU time, because they share the caches of Swift's runtime.
# That only pays if there are long tests, or cores that the other groups leave idle.
pure_mode() {
    if [ -n "${AM_LONG_TESTS:-}${ONLY:-}" ] || [ "$(nproc)" -gt 3 ]; then echo --parallel; else echo --no-parallel; fi
}

# Starts a process for each group of `targets`.
start_tests() {
    local target group
    local -A members=()
    for target in "${targets[@]}"; do members[$(group_of "$target")]+="|$target"; done
    for group in pure other storage network; do
        [ -n "${members[$group]:-}" ] || continue
        local command=("${program[@]}" --no-parallel) filter="^(?:${members[$group]#|})[.]"
        [ $group != pure ] || command=(nice "${program[@]}" "$(pure_mode)")
        if [ -z "${FILTER:-}" ]; then
            command+=(--filter "$filter")
        else
            command+=(--filter "(?=$filter).*(?:$FILTER)")
        fi
        start run_group "$group" "${command[@]}"
    done
}

# Runs the tests of `targets` again, until they have run `repeat` times.
repeat_tests() {
    local run
    for ((run = 2; run <= repeat; run++)); do
        start_tests
        collect
    done
}

# Runs the simulation's tests and further seeds, which would take too long unoptimized. They only compute, so they
# leave the CPU to tests that wait.
check_simulation() {
    renice -n 10 $BASHPID >/dev/null
    local amsim=${AMSIM:-.build-optimized/release/amsim}
    if [ -n "${AMSIM:-}" ]; then
        run_group simulation env -u AM_LONG_TESTS "${program[@]}" --parallel --filter '^SimulationTests[.]'
    else
        test_simulation_optimized || return
    fi
    run_tests "simulation: seeds 3 to 40, 2 h each" simulate "$amsim" 2 3 40
    run_tests "simulation: on-call seeds 5 to 120" simulate "$amsim" on-call 5 120
    run_tests "simulation: slow receivers, seeds 1 to 20" simulate "$amsim" slow 1 20
    run_tests "simulation: queues, seeds 1 to 10" simulate "$amsim" queues 1 10
    run_tests "simulation: the pager, seeds 1 to 3000" simulate "$amsim" pager 1 3000
    run_tests "simulation: storm seeds 1 to 3" simulate "$amsim" storm 1 3
}

check_selected() {
    [ -z "${FILTER:-}" ] || export AM_LONG_TESTS=1
    # The tests of the server also start amtool.
    [ -z "${ONLY:-}" ] || export AM_TESTS=$(IFS=, && sed 's/AMServerTests/&,amtool/' <<<"${targets[*]}")
    must "build" scripts/swift.sh debug build --build-tests || return
    start_tests
    collect
    repeat_tests
    [ -n "$(ls "$results")" ] || echo "test: no test${ONLY:+ of $ONLY} matches FILTER=${FILTER:-}" >&2
}

check_all() {
    scripts/lint.sh test/lint </dev/null
    junit confirm "$results/lint" "lint" $?
    check "links of the manual" python3 Tests/Manual/links.py
    must "build" scripts/swift.sh debug build --build-tests --explicit-target-dependency-import-check error || return
    if [ "${AM_LONG_TESTS:-}" = 1 ]; then
        mapfile -t targets < <(grep -vx SimulationTests <<<"$all_targets")
        start check_simulation
    fi
    start_tests
    check "generated pages of the manual" scripts/docs.sh --check
    run_tests "simulation: seeds 1 to 2, 2 h each" simulate .build-debug/debug/amsim 2 1 2
    run_tests "simulation: on-call seeds 1 to 4" simulate .build-debug/debug/amsim on-call 1 4
    run_tests "simulation: the pager, seeds 1 to 30" simulate .build-debug/debug/amsim pager 1 30
    collect
    repeat_tests
}

repeat=${REPEAT:-1}
[[ $repeat =~ ^[1-9][0-9]{0,3}$ ]] || {
    echo "test: REPEAT must be a number from 1 to 9999, not $repeat" >&2
    exit 2
}

targets=()
read -ra names <<<"$(tr ',\n' ' ' <<<"${ONLY:-$all_targets}")"
for name in "${names[@]}"; do
    found=$(test_target "$name") || {
        echo "test: ONLY names $name, which is none of:" ${all_targets//Tests/} >&2
        exit 2
    }
    targets+=($found)
done

unset AM_TESTS REPEAT run
must "setup" scripts/setup.sh python3-venv || finish
if [ -n "${ONLY:-}${FILTER:-}" ]; then check_selected; else check_all; fi
finish
