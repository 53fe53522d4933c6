#!/bin/bash
# The tests that are tagged as long, and the simulation batches. They link the engine of the release build.
# The last line is "N passed, N failed". The exit status is 0 only if something passed and nothing failed.
set -u -o pipefail
cd "$(dirname "$0")/.."
source scripts/steps.sh test-long
source scripts/test-steps.sh

programs=.build-release/release

# Files with only short tests are left out, which saves most of the compile time. Some of them need `@testable`.
build() {
    local short
    short=$(grep -rlF --include='*.swift' '@Test' Tests/{AMCore,AMGossip,Simulation}Tests | sort |
        xargs grep -LF '.tags(.long)' | paste -sd,)
    AM_LONG_TESTS_EXCLUDE=$short AM_TESTS=LongTests,amsim scripts/swift.sh release build
}

# `make test` skips each tagged test, so one that is missing here would run nowhere.
run_long_tests() {
    local tagged ran
    swift_tests long-tests $programs/LongTests --parallel --filter "$(long_pattern)" || return
    tagged=$(long_tests | wc -l)
    ran=$(junit count "$report" | tail -1)
    [ "$ran" = "$tagged passed, 0 failed" ] && return
    echo "test-long: $tagged tests are tagged as long, but $ran. See Tests/Long/Tag+Long.swift." >&2
    return 1
}

if [ -n "${ONLY:-}${FILTER:-}" ]; then
    echo "test-long: ONLY and FILTER are options of make test, where FILTER also selects long tests" >&2
    exit 2
fi

must "setup" scripts/setup.sh || finish
must "optimised build" build || finish
start run_tests "long tests" run_long_tests
# test.sh has the first seeds.
start run_tests "simulation: seeds 3 to 40, 2 h each" simulate $programs/amsim 2 3 40
start run_tests "simulation: on-call seeds 5 to 120" simulate $programs/amsim on-call 5 120
start run_tests "simulation: storm seeds 1 to 3" simulate $programs/amsim storm 1 3
collect
finish
