#!/bin/bash
# Precompiles the headers of the C++ library that BoringSSL uses, and prints the path of the result. Each of
# its 280 files would spend half of its time on them.
# $1: the build folder. $2: the level of optimisation, as SwiftPM passes it to clang.
# $3, optional: the directory of BoringSSL's public headers, to precompile them too, which halves the remaining time.
# Each file must then be compiled with -U__PRAGMA_REDEFINE_EXTNAME.
set -eu -o pipefail
cd "$(dirname "$0")/.."

# Only the same clang with the same options can read the result. Another SwiftPM may pass others.
scripts/check-swift.sh --is-tested && [ -z "${CC:-}${CXX:-}" ] || exit 0
toolchain=$(swiftc -print-target-info)
clang=$(sed -n 's|.*"runtimeResourcePath": "\(.*\)/lib/swift".*|\1/bin/clang|p' <<<"$toolchain")
[ -x "$clang" ] || exit 0
options=("$2" -std=c++17 -fPIC -fblocks -x c++-header)

names=(algorithm array atomic iterator limits memory optional string_view utility variant)
if [ -d "${3:-}" ]; then
    names+=(CNIOBoringSSL_{bytestring,err,ssl}.h)
    # BoringSSL then prefixes its symbols with macros. A precompiled `#pragma redefine_extname` is lost for functions
    # that a later header declares, so a call of MD5, for example, would be linked to the function of OpenSSL.
    options+=(-I "$3" -U__PRAGMA_REDEFINE_EXTNAME)
fi
source=$(printf '#include <%s>\n' "${names[@]}")

# The name changes with all that would make the result unusable.
digest=$({ echo "$PWD $toolchain ${options[*]}" && "$clang" "${options[@]}" -E - <<<"$source"; } | sha256sum)
header=$PWD/$1/headers/${digest:0:16}.h
if [ ! -f "$header.pch" ]; then
    mkdir -p "$(dirname "$header")"
    echo "$source" >"$header"
    "$clang" "${options[@]}" -fpch-instantiate-templates -Xclang -fno-pch-timestamp -o "$header.pch" "$header"
fi
echo "$header.pch"
