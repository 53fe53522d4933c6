#!/bin/bash
# Checks the Python files that ruff.toml does not exclude: all with Ruff, those outside Tests with mypy too.
# The packaging code has no exempt file, and must also be formatted. Installs both tools into .build-lint first.
set -eu -o pipefail
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
source Tests/Conformance/setup.sh
use_python_packages "$PWD/.build-lint" scripts/requirements.txt

listed=$(ruff check --config ruff.toml --quiet --show-files)
status=0
ruff check --config ruff.toml --quiet || status=1
typed=()
while read -r file; do
    case ${file#"$(pwd -P)"/} in
    Tests/*) ;;
    *.py) typed+=("$file") ;;
    esac
done <<<"$listed"
mypy --strict --follow-imports=silent --cache-dir=.build-lint/mypy "${typed[@]}" || status=1

packaging=(--isolated --no-cache --quiet --line-length=110 packaging/release Tests/Release)
ruff check "${packaging[@]}" || status=1
ruff format --diff "${packaging[@]}" || status=1
mypy --strict --cache-dir=.build-lint/mypy packaging/release || status=1
exit $status
