#!/usr/bin/env bash
# Builds amserver from the commit that previous_release.json names, and prints its path.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
commit=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["commit"])' <Tests/Conformance/previous_release.json)
folder=$PWD/.build-previous/$commit

if ! git cat-file -e "$commit"; then
    echo "This clone lacks the previous release, $commit. Run: git fetch --unshallow" >&2
    exit 1
fi
mkdir -p "$folder"
git archive "$commit" | tar --extract --directory "$folder"
"$folder/scripts/setup.sh" >&2
"$folder/scripts/swift.sh" release build --product amserver >&2
echo "$folder/.build-release/release/amserver"
