# Functions for the scripts that measure and compare servers; to be sourced. On Debian they install missing packages,
# build the release and fetch Alertmanager.

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
original=$root/.build-original
server=$root/.build-release/release/amserver

# Installs missing Debian packages. Arguments: their names.
need_packages() { "$root/scripts/install-packages.sh" "$@"; }

# Builds products like a release. Arguments: their names.
build_release() {
    "$root/scripts/setup.sh" >&2
    local product
    for product in "$@"; do
        "$root/scripts/swift.sh" release build --product "$product" >&2
    done
}

# Installs the programs that the scripts need.
need_programs() {
    command -v python3 >/dev/null || need_packages python3
    command -v openssl >/dev/null || need_packages openssl
}

# Puts a Python with packages from PyPI on the PATH. $1: its folder. $2: the list of packages.
use_python_packages() {
    if ! cmp -s "$2" "$1/requirements.txt"; then
        need_packages python3-venv
        python3 -m venv "$1"
        "$1/bin/pip" install --quiet --no-compile --disable-pip-version-check --requirement "$2" >&2
        cp "$2" "$1/requirements.txt"
    fi
    PATH=$1/bin:$PATH
}

# Puts pytest and the packages of all Python tests on the PATH. Suites that start at the same time share them.
use_test_packages() {
    {
        flock 9
        use_python_packages "$root/.build-pytest" "$root/Tests/requirements.txt" 9<&-
    } 9<"$root/Tests/requirements.txt"
}

# Puts programs from conda-forge on the PATH. $1: their folder. The rest: their packages.
use_conda_programs() {
    local folder=$1
    shift
    if [ "$(cat "$folder/packages.txt" 2>/dev/null)" != "$*" ]; then
        if ! command -v micromamba >/dev/null; then
            echo "micromamba is needed to install $* from conda-forge, and is not on the PATH." >&2
            echo "See https://mamba.readthedocs.io for how to install it. make test does not need it." >&2
            return 1
        fi
        rm -rf "$folder"
        micromamba create --yes --prefix "$folder" --override-channels --channel conda-forge "$@" >&2
        echo "$*" >"$folder/packages.txt"
    fi
    PATH=$folder/bin:$PATH
}

# Fetches Alertmanager and Prometheus, and prepares the system for running that Alertmanager.
fetch_original() {
    "$root/Tests/Conformance/original.sh" "$original" >&2
    # Debian's Alertmanager reads its templates from a fixed directory.
    local link=/usr/share/prometheus as_root=()
    if [ ! -e $link/alertmanager ]; then
        [ -L $link ] || [ ! -e $link ] || link+=/alertmanager
        [ "$(id -u)" = 0 ] || as_root=(sudo)
        "${as_root[@]}" ln -sfn "$original$link" $link
    fi
    # Debian unstable keeps no older version. A new one is named here and fails the weekly job; a tag skips the exact comparisons.
    "$root/Tests/Conformance/original_version.sh" "$original/usr/bin/prometheus-alertmanager" >&2 || true
}
