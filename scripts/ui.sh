#!/bin/bash
# Tests, measures or pictures the web interface. Installs its tools into .build-ui first.
#
#   ui.sh test [ARGS]         lint, types, pure modules, browser; with ARGS for pytest only the browser
#   ui.sh format
#   ui.sh bench               prints a table of its times and memory
#   ui.sh pictures [FOLDER]   those of the manual; with FOLDER all screens, themes and widths
#
# AMSERVER names the server; the default is the debug build.
set -eu -o pipefail
cd "$(dirname "$0")/.."
source Tests/Conformance/setup.sh

tools=$root/.build-ui
export CONDA_PREFIX=$tools/tools PYTHONPATH=$root/Tests/Conformance
export PATH=$CONDA_PREFIX/bin:$PATH

install_browser() {
    need_packages chromium fonts-inter
    use_python_packages "$tools/venv" Tests/UI/requirements.txt
}

# Debian's Node.js and TypeScript are too old, and it has no Biome.
install_checkers() {
    [ -x "$CONDA_PREFIX/bin/tsc" ] && return
    if ! command -v micromamba >/dev/null; then
        echo "$0: micromamba is needed to install Node.js, TypeScript and Biome from conda-forge" >&2
        exit 1
    fi
    env -u CONDA_PREFIX micromamba create --quiet --yes --prefix "$CONDA_PREFIX" --channel conda-forge \
        nodejs=26 typescript=5.9 biome=2.4 >&2
}

passed=0
failed=0

# Runs a command and counts the tests in its summary, or the command itself if it prints none.
check() {
    local log=$tools/check.log status=0 good bad
    printf '\n== %s\n' "$*"
    "$@" 2>&1 | tee "$log" || status=1
    good=$(grep -oP '^ℹ pass \K\d+|\d+(?= passed.* in [\d.]+s)' "$log" || echo $((1 - status)))
    bad=$(grep -oP '^ℹ fail \K[1-9]\d*|^\d+(?= failed.* in [\d.]+s)' "$log" || echo "$status")
    passed=$((passed + good))
    failed=$((failed + bad))
}

run_tests() {
    fetch_original
    if [ $# -eq 0 ]; then
        install_checkers
        check biome ci --error-on-warnings
        check tsc --project Tests/UI
        check ruff check Tests/UI
        check ruff format --check Tests/UI
        check mypy --config-file Tests/UI/pyproject.toml Tests/UI
        check node --test --test-reporter=spec 'Tests/UI/unit/*.test.js'
    fi
    check pytest --quiet Tests/UI "$@"
    printf '\n%d passed, %d failed\n' "$passed" "$failed"
    [ "$failed" -eq 0 ]
}

install_browser
case ${1:-} in
test) run_tests "${@:2}" ;;
format) install_checkers && biome check --write && ruff format Tests/UI ;;
bench | pictures) python3 "Tests/UI/$1.py" "${@:2}" ;;
*) echo "usage: $0 test|format|bench|pictures" >&2 && exit 2 ;;
esac
