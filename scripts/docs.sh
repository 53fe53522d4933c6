#!/bin/bash
# Writes the parts of the manual that follow from the sources, the OpenAPI file and the programs' help.
# With --check it builds and writes nothing, and fails if a page is out of date.
set -eu -o pipefail
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
source Tests/Conformance/setup.sh
use_python_packages "$PWD/.build-docs" scripts/manual/requirements.txt

if [ "${1:-}" != --check ]; then
    scripts/swift.sh debug build --product amserver >/dev/null
    scripts/swift.sh debug build --product amtool >/dev/null
fi
python3 scripts/manual "$@" .build-debug/debug
python3 scripts/include_examples.py "$@"
python3 Tests/Manual/config_schema.py --quiet
