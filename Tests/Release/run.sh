#!/bin/bash
# Makes a release, then installs and runs it on minimal Debian systems. Needs root.
# Arguments: parts of the names of the tests to run; none: all but the weekly ones.
# AM_RELEASED=1 tests the release that is in dist/.
# The last line is "N passed, N failed". The exit status is 0 only if something passed and nothing failed.
set -eu -o pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=/dev/null
source Tests/Conformance/setup.sh
exec </dev/null
cache=.build-trees
selection=$(IFS=, && echo "$*")

# shellcheck source=/dev/null
source scripts/steps.sh test-release

fail() {
    junit record "$(report_of setup)" "test-release: $1" 1
    finish
}

# Unpacks packages into a folder of the cache, because installing them would start a service.
# $1: the folder. The rest: the packages.
unpack() (
    [ -d "$cache/$1" ] && return
    mkdir -p "$cache/$1.part"
    cd "$cache/$1.part"
    apt-get download "${@:2}"
    for package in *.deb; do dpkg-deb --extract "$package" .; done
    rm ./*.deb
    mv "../$1.part" "../$1"
)

fetch_tools() {
    use_test_packages
    unpack prometheus '?exact-name(prometheus)' '?exact-name(promtool)'
    unpack registry docker-registry
    # Only this weekly test needs micromamba.
    [[ $selection != *[Ss]canner* ]] || use_conda_programs "$PWD/$cache/trivy" trivy=0.70.0
}

[ "$(id -u)" = 0 ] || fail "mmdebstrap and systemd-nspawn need root"
scripts/setup.sh curl debian-archive-keyring gh iproute2 lintian mmdebstrap openssl procps python3-venv \
    skopeo systemd-container umoci || fail "packages are missing"
[ -n "${AM_RELEASED:-}" ] || scripts/release.sh || fail "make release failed"

mkdir -p $cache
declare -A jobs
for suite in bookworm trixie; do
    Tests/Release/tree.sh $suite $cache/$suite >$cache/$suite.log 2>&1 &
    jobs[$suite]=$!
done
fetch_tools >$cache/tools.log 2>&1 &
jobs[tools]=$!
missing=
for name in "${!jobs[@]}"; do
    wait "${jobs[$name]}" || { tail -20 "$cache/$name.log" && missing+=" $name"; }
done
[ -z "$missing" ] || fail "could not install:$missing"

# Mounts and processes of the tests end with these namespaces, and their only network is loopback.
release_tests() {
    unshare --mount --net --pid --fork --kill-child --mount-proc \
        .build-pytest/bin/python -m pytest --verbose --junit-xml="${report:?}" Tests/Release "$@"
}

markers=ci
[ $# = 0 ] || markers="ci or weekly"
run_tests "the release" release_tests -m "$markers" --only="$selection" || true
finish
