#!/bin/bash
# Builds the fuzzers and runs one of them. $1: the target; empty: prints the list. $2: seconds.
# Inputs that reach new code are kept in .build-fuzz/corpus/TARGET, those that fail in .build-fuzz/found.
set -eu
cd "$(dirname "$0")/.."
export AM_FUZZ=1 AM_TESTS=amfuzz
scripts/check-swift.sh
# SwiftPM evaluates all manifests and plans the build again after any change of the environment.
unset TARGET SECONDS MAKEFLAGS MAKEOVERRIDES
swift build --build-system native --scratch-path .build-fuzz --product amfuzz
fuzz=.build-fuzz/debug/amfuzz
# The sanitizer reports crashes. Swift's own backtrace would wait for input from the pipe.
export SWIFT_BACKTRACE=enable=no
if [ -z "$1" ]; then
    "$fuzz" </dev/null
    echo "usage: make fuzz TARGET=… SECONDS=…"
    exit 0
fi
corpus=.build-fuzz/corpus/$1
mkdir -p "$corpus" .build-fuzz/found

# The first inputs are those of the tests.
if [ -z "$(ls -A "$corpus")" ]; then
    case $1 in
    config) cp Tests/Vectors/config/*.yml examples/*.yml "$corpus/" ;;
    zone) cp /usr/share/zoneinfo/Europe/* /usr/share/zoneinfo/Etc/* "$corpus/" ;;
    mesh) cp Tests/Vectors/gossip/*.bin "$corpus/" ;;
    esac
    if [ -d "Tests/Fuzz/seeds/$1" ]; then cp "Tests/Fuzz/seeds/$1"/* "$corpus/"; fi
fi
# These targets keep objects for ever behind tagged pointers, which the leak detector does not recognise.
case $1 in
config | config-dir | inbound | template | escape | format | service | aws | telephone)
    export ASAN_OPTIONS=detect_leaks=0
    ;;
esac
"$fuzz" "$1" -max_total_time="$2" -timeout=10 -rss_limit_mb=1024 -max_len=4096 -print_final_stats=1 \
    -artifact_prefix=".build-fuzz/found/$1-" "$corpus" </dev/null
