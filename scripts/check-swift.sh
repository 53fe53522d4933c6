#!/bin/bash
# Fails before a long build if Swift is missing or too old, and warns of a version that has not been tried.
# With --is-tested it also fails for a newer version, and does not warn.
set -u
wanted=$(cut -d. -f1,2 "$(dirname "$0")/../.swift-version")
way="Install swiftly (https://www.swift.org/install), and run \`swiftly install\` in this folder."

if ! command -v swift >/dev/null; then
    echo "Swift $wanted is needed, and swift is not on the PATH. $way" >&2
    exit 1
fi
found=$(swiftc --version 2>&1 | sed -nE 's/.*Swift version ([0-9]+\.[0-9]+).*/\1/p' | head -1)
[ "$found" != "$wanted" ] || exit 0
[ "${1:-}" != --is-tested ] || exit 1
if [ "$(printf '%s\n' "$found" "$wanted" | sort --version-sort | head -1)" != "$wanted" ]; then
    echo "Swift $wanted is needed, and this is ${found:-an unknown version}. $way" >&2
    exit 1
fi
echo "warning: this is Swift $found, and only $wanted has been tried. If the build fails: $way" >&2
