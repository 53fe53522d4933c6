#!/bin/bash
# Tests, measures or pictures the web interface. Installs its tools first.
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
export CONDA_PREFIX=$tools/tools PYTHONPATH=$root/Tests:$root/Tests/Conformance
export PATH=$CONDA_PREFIX/bin:$PATH

install_browser() {
    need_packages chromium-headless-shell fonts-inter fonts-dejavu-core
    use_test_packages
}

# Debian's Node.js and TypeScript are too old, and it has no Biome.
install_checkers() {
    [ -x "$CONDA_PREFIX/bin/tsc" ] && return
    if ! command -v micromamba >/dev/null; then
        echo "$0: micromamba is needed to install Node.js, TypeScript and Biome from conda-forge" >&2
        exit 1
    fi
    env -u CONDA_PREFIX micromamba create --yes --prefix "$CONDA_PREFIX" --channel conda-forge \
        nodejs=26 typescript=5.9 biome=2.4 >&2
}

unit_tests() {
    node --test --test-reporter=spec --test-reporter-destination=stdout \
        --test-reporter=junit --test-reporter-destination="$report" 'Tests/UI/unit/*.test.js'
}

browser_tests() { pytest --quiet --junit-xml="$report" Tests/UI "$@"; }

test_all() {
    fetch_original
    [ $# -gt 0 ] || install_checkers
    source scripts/steps.sh test-ui
    set +e
    if [ $# -eq 0 ]; then
        check "Biome" biome ci --error-on-warnings
        check "TypeScript" tsc --project Tests/UI
        check "Ruff" ruff check Tests/UI
        check "Ruff's format" ruff format --check Tests/UI
        check "mypy" mypy --config-file Tests/UI/pyproject.toml Tests/UI
        run_tests "pure modules" unit_tests
    fi
    run_tests "the browser" browser_tests "$@"
    finish
}

install_browser
case ${1:-} in
test) test_all "${@:2}" ;;
format) install_checkers && biome check --write && ruff format Tests/UI ;;
bench | pictures) python3 "Tests/UI/$1.py" "${@:2}" ;;
*) echo "usage: $0 test|format|bench|pictures" >&2 && exit 2 ;;
esac
