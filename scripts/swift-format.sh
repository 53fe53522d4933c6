#!/bin/bash
# Runs `swift format` with the given arguments on all Swift files.
set -eu -o pipefail
cd "$(dirname "$0")/.."

# With --parallel it opens every file before it reads one, and a login may open only 1,024.
find Package.swift Sources Tests examples -name '*.swift' -type f -print0 | sort --zero-terminated |
    xargs --null --max-args=250 swift format "$@" --parallel
