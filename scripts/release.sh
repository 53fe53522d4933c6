#!/bin/bash
# Builds both programs and packs them into dist/. Needs a git checkout on Debian 12.
set -eu
cd "$(dirname "$0")/.."

unsupported() {
    echo "release: needs $1. Use Debian 12 or the Dockerfile, or build for this system alone with: make programs" >&2
    exit 1
}
if [ ! -e .git ]; then
    echo "release: needs a git clone, for the commit and the list of files. Run git clone, or give docker build" \
        "the repository's URL and --build-arg BUILDKIT_CONTEXT_KEEP_GIT_DIR=1" >&2
    exit 1
fi
command -v dpkg-deb >/dev/null || unsupported "dpkg-deb"
scripts/setup.sh binutils busybox
scripts/static-libraries.sh >/dev/null || unsupported "static libraries that link without further ones"
python3 -c 'import sys; sys.exit(sys.version_info < (3, 11))' || unsupported "Python 3.11 or later"

# The server is linked with the objects that only amtool has: see packaging/main.c.
scripts/swift.sh release build --product amtool
build=$PWD/.build-release
rm -f "$build/amtool.a" "$build/release/amserver" # swift build does not watch the added objects.
clang -c -fPIC -O2 -Wall -Werror -o "$build/main.o" packaging/main.c
grep -E '/(amtool|AMClient)\.build/' "$build/release/amtool.product/Objects.LinkFileList" |
    xargs ar qcD "$build/amtool.a"
scripts/swift.sh release build --product amserver -Xlinker "$build/main.o" -Xlinker --defsym=main=am_main_by_name \
    -Xlinker --whole-archive -Xlinker "$build/amtool.a" -Xlinker --no-whole-archive

scripts/pin-packages.sh --check
python3 packaging/release
