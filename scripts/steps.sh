# shellcheck shell=bash
# To be sourced by scripts that run tests, with the name of their suite as the argument. Each step leaves a JUnit file
# in .build-logs/junit/SUITE, and `finish` counts these files.

logs=.build-logs
results=$logs/junit/$1
rm -rf "$results"
mkdir -p "$results"

junit() { python3 -B scripts/junit.py "$@"; }
report_of() { echo "$results/${1//[^[:alnum:]]/-}.xml"; }

# Runs a command between its title and the time that it took. $1: the title. The rest: the command.
timed() {
    printf '\n== %s (at %s s)\n' "$1" "$SECONDS"
    local TIMEFORMAT="-- ${1//%/%%}: %0R s, and %0U + %0S s of CPU time"
    { time "${@:2}"; } 2>&1 </dev/null
}

# The next three functions have the same arguments, and return the exit status of the command.

# Runs a command that counts as one test, such as a linter.
check() {
    local status=0
    timed "$@" || status=$?
    junit record "$(report_of "$1")" "$1" "$status"
    return "$status"
}

# Runs a command that counts only if it fails, such as a build.
must() {
    check "$@" && rm "$(report_of "$1")"
}

# Runs a function that writes its own JUnit file to $report. A crash or a missing file counts as a failure.
run_tests() {
    local status=0 report
    report=$(report_of "$1")
    timed "$@" || status=$?
    junit confirm "$report" "$1" "$status"
    return "$status"
}

# Runs black-box scenarios for `run_tests`. Arguments: those of `make conform`.
scenarios() { make --no-print-directory conform ARGS="$* --junit-xml=$report"; }

# Records a step that does not run. $1: the title. $2: the reason.
skip() { junit skip "$(report_of "$1")" "$1" "$2"; }

# Runs a step in the background, and keeps its output for `collect`. Sets $! to its process.
start() {
    (
        trap - INT # A background job would ignore Ctrl-C.
        exec >"$results/output-$BASHPID" 2>&1
        "$@" || true # It has recorded its own result.
    ) &
    started+=($!)
    collected[$!]= # After many runs, a process ID may be used again.
}
started=()
collected=()

# Waits for steps that `start` has started, and prints their output. Arguments: their processes; none: all.
collect() {
    local process
    [ $# -gt 0 ] || set -- "${started[@]}"
    for process in "$@"; do
        [ -z "${collected[process]:-}" ] || continue
        collected[process]=1
        wait "$process" || junit record "$(report_of "process $process")" "a step died before it had a result" 1
        cat "$results/output-$process" && rm "$results/output-$process"
    done
}

# Prints "N passed, N failed" and exits, with status 0 only if something passed and nothing failed.
finish() {
    junit count "$results"
    exit
}
