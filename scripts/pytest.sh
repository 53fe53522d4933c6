#!/bin/bash
# Runs pytest with the given arguments. Installs it and the packages of the tests into .build-pytest first.
set -eu -o pipefail
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
source Tests/Conformance/setup.sh
need_programs
use_test_packages
exec pytest "$@"
