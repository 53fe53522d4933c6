#!/bin/bash
# Runs `swift build` or `swift test` with the options of one kind of build. Other options would rebuild everything,
# so all scripts and targets of make go through here.
#   swift.sh debug|release|optimized build|test [OPTION…]
set -eu
cd "$(dirname "$0")/.."
kind=$1
command=$2
shift 2
scripts/check-swift.sh

selection=${ONLY:-}${FILTER:-}
# SwiftPM evaluates all manifests and plans the build again after any change of the environment.
unset ONLY FILTER ARGS SEED HOURS COUNT MAKEFLAGS MAKELEVEL MAKEOVERRIDES MFLAGS
[ "$command" = test ] || unset AM_LONG_TESTS
# A subset of the targets may not use SwiftNIO, which stays a dependency: see Package.swift.
[ -z "${AM_TESTS:-}" ] || exec 2> >(grep --line-buffered -v "dependency '.*' is not used by any target" >&2)

# Debug information slows a build down. AM_DEBUG_INFO=1 keeps it, for a debugger.
# Later versions of Swift have another build system by default, whose folders the scripts do not know.
options=(-Xswiftc -use-ld=lld --build-system native)
[ "${AM_DEBUG_INFO:-}" = 1 ] || options+=(-debug-info-format none)

# The arguments are those of precompile-headers.sh. Its result fits no sanitizer or further option of clang.
given=$*
precompile_headers() {
    [[ ! $given =~ --sanitize|-Xcc|-Xcxx ]] || return 0
    local header
    header=$(scripts/precompile-headers.sh "$@")
    [ -z "$header" ] || options+=(-Xcxx -include-pch -Xcxx "$header" ${3:+-Xcxx -U__PRAGMA_REDEFINE_EXTNAME})
}

# Checks out the packages before the debug build does, so that the precompiled headers are those of their version.
check_out_packages() {
    local stamp=.build-debug/checked-out
    [ ! -e $stamp ] || [ Package.resolved -nt $stamp ] || return 0
    swift package --scratch-path .build-debug resolve >&2
    touch $stamp
}

# Adds internal options of the compiler, but only for the tested version of Swift. Another version may lack one of
# them, and an unknown option fails the build.
add_internal_options() {
    if scripts/check-swift.sh --is-tested; then options+=("$@"); fi
}

# The compiler's checks of its own intermediate code take a fifth of a debug build's time. The release build keeps them.
unverified=(-Xswiftc -Xfrontend -Xswiftc -sil-verify-none -Xswiftc -Xfrontend -Xswiftc -disable-llvm-verify)

# One compiler process for each module takes less CPU time, but any change recompiles its module. So a first build
# uses that mode until a source file changes, and from then on the build is incremental. With ONLY or FILTER it is
# incremental from the start, because an edit is likely to follow. AM_WHOLE_MODULES=1 or 0 sets the mode.
compiles_whole_modules() {
    local stamp=.build-debug/whole-modules mode=${AM_WHOLE_MODULES:-}
    [ -n "$mode$selection" ] || [ -e .build-debug/debug ] || mode=1
    if [ "$mode" = 1 ]; then
        mkdir -p .build-debug && touch $stamp
    elif [ -e $stamp ] && [ -n "$mode$(find Sources Tests -name '*.swift' -newer $stamp -print -quit)" ]; then
        echo "The debug build becomes incremental, which recompiles its Swift code once." >&2
        rm $stamp
    fi
    [ -e $stamp ]
}

case $kind in
debug)
    # An editor builds in .build, with other options.
    options+=(--scratch-path .build-debug)
    # SwiftPM builds no test program without an index of the tests, but it never reads that of the libraries.
    options+=(-Xswiftc -index-ignore-system-modules -Xswiftc -index-ignore-clang-modules)
    options+=(-Xcxx -index-store-path -Xcxx '')
    add_internal_options "${unverified[@]}"
    # Without -num-threads, the compiler would write one object file where SwiftPM expects one for each source file.
    if compiles_whole_modules; then
        options+=(-Xswiftc -wmo -Xswiftc -disable-batch-mode -Xswiftc -num-threads -Xswiftc 1)
        # Otherwise a second process expands the same macros and checks the same declarations, to write the module.
        add_internal_options -Xswiftc -no-emit-module-separately-wmo
        # Otherwise code that several source files use is generated for each of them.
        add_internal_options -Xswiftc -Xfrontend -Xswiftc -enable-single-module-llvm-emission \
            -Xswiftc -Xfrontend -Xswiftc -disable-generic-metadata-prespecialization
    fi
    check_out_packages
    precompile_headers .build-debug -O0 "$PWD/.build-debug/checkouts/swift-nio-ssl/Sources/CNIOBoringSSL/include"
    ;;
release)
    # The programs do not contain the path of the checkout, and the linker can drop unused functions of C code.
    options+=(
        -c release --scratch-path .build-release --static-swift-stdlib
        -Xcc "-ffile-prefix-map=$PWD=." -Xswiftc -file-prefix-map -Xswiftc "$PWD=."
        -Xcc -ffunction-sections -Xcc -fdata-sections
    )
    # SwiftPM begins with the libraries. With one job for each core, AMCore would wait for them, and have a core to
    # itself at the end. Another number of jobs compiles all Swift anew.
    options+=(--jobs "${AM_JOBS:-$(($(nproc) + 2))}")
    precompile_headers .build-release -O2
    linking=$(scripts/link-options.sh)
    while read -r option; do options+=(-Xlinker "$option"); done <<<"$linking"
    ;;
optimized)
    # For tests that mostly compute. They cannot use the release build, because Swift Testing has no static library.
    options+=(-c release --scratch-path .build-optimized -Xswiftc -enable-testing)
    add_internal_options "${unverified[@]}"
    ;;
*)
    echo "swift.sh: the kind of build is debug, release or optimized, not $kind" >&2
    exit 2
    ;;
esac

# AM_BUILD_PRELOAD names a library for the compilers alone, such as a faster allocator. Tests must not inherit it.
[ "$command" != build ] || [ -z "${AM_BUILD_PRELOAD:-}" ] || export LD_PRELOAD=$AM_BUILD_PRELOAD
exec swift "$command" "${options[@]}" "$@"
