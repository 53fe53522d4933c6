#!/bin/bash
# Prints the linker's options for a release build, one on each line.
set -eu
cd "$(dirname "$0")/.."

# Everything but glibc goes into the programs. A library that the system has no archive of stays a shared one.
for library in crypt crypto re2 sqlite3 stdc++ xxhash yaml z gcc_s; do
    archive=$(clang -print-file-name="lib${library/gcc_s/gcc_eh}.a")
    if [ -f "$archive" ]; then echo "--remap-inputs=*/lib$library.so=$archive"; fi
done

# Exported symbols would keep unused code, and libcurl would call them in place of its own libraries.
printf '%s\n' --no-export-dynamic --as-needed -O2

# All symbols are bound at the start, so that their table can be read-only.
echo -znow

# Packed relocations leave less for each start to read. glibc knows them since 2.36.
if printf '%s\n' "glibc 2.36" "$(getconf GNU_LIBC_VERSION)" | sort --check=quiet --version-sort; then
    echo -zpack-relative-relocs
fi

# The commit is in an object of its own, see Sources/CVersion. Its name makes swift build link again.
if [ -e .git ] && commit=$(git rev-parse HEAD); then
    [ -z "$(git status --porcelain --untracked-files=no)" ] || commit+=-modified
    time=$(TZ=UTC git log -1 --format=%cd --date=format-local:%Y%m%d-%H:%M:%S)
    object=$PWD/.build-release/commits/$commit.o
    mkdir -p "$(dirname "$object")"
    clang -c -fPIC -x c -o "$object" - <<END
const char *am_commit(void) { return "$commit"; }
const char *am_commit_time(void) { return "$time"; }
END
    echo "$object"
fi
