#!/bin/bash
# Runs wear.py with the packages that its mocks need. The arguments are its own.
set -eu -o pipefail
source "$(dirname "${BASH_SOURCE[0]}")/setup.sh"
need_programs
use_python_packages "$root/.build-conform" "$root/Tests/Conformance/requirements.txt"
exec python3 "$root/Tests/Conformance/wear.py" "$@"
