#!/bin/bash
# Pins the Swift packages, installs the Debian packages that the build needs, and explains what it cannot do.
# Arguments: further packages.
set -u

packages=(
    libxxhash-dev libyaml-dev libsqlite3-dev libcurl4-openssl-dev libssl-dev libcrypt-dev libre2-dev
    zlib1g-dev pkg-config tzdata ca-certificates librdkafka1 python3 "$@"
)

"$(dirname "$0")/check-swift.sh" || exit 1
"$(dirname "$0")/pin-packages.sh" || exit 1

if ! command -v dpkg-query >/dev/null; then
    echo "setup: this is not Debian or Ubuntu, so nothing was installed. The build needs the headers of" >&2
    echo "  xxHash, libyaml, SQLite 3, libcurl, OpenSSL, libcrypt, RE2 and zlib, and pkg-config, time zone data and CA certificates." >&2
    exit 0
fi

missing=()
for package in "${packages[@]}"; do
    state=$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)
    [ "$state" = installed ] || missing+=("$package")
done
[ ${#missing[@]} -eq 0 ] && exit 0

as_root=()
if [ "$(id -u)" -ne 0 ]; then
    if ! command -v sudo >/dev/null; then
        echo "setup: these packages are missing and only root can install them:" >&2
        echo "  apt-get install ${missing[*]}" >&2
        exit 1
    fi
    as_root=(sudo)
fi

# Scripts that run side by side take a lock on this file. Any other apt is awaited for ten minutes.
exec 9<"${BASH_SOURCE[0]}"
flock 9

echo "setup: installing ${missing[*]}"
export DEBIAN_FRONTEND=noninteractive
install() {
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        -o DPkg::Lock::Timeout=600 "${missing[@]}" </dev/null >/dev/null
}
# Package lists may be missing (in containers) or old. They are fetched if the first attempt fails.
if ! install 2>/dev/null; then
    { "$(dirname "$0")/apt-update.sh" "${as_root[@]}" && install; } || {
        echo "setup: apt-get could not install: ${missing[*]}" >&2
        echo "  To see the error, run: apt-get update && apt-get install ${missing[*]}" >&2
        exit 1
    }
fi
