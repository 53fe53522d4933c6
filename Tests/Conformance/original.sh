#!/usr/bin/env bash
# Extracts Alertmanager, its amtool and Prometheus from Debian's packages into a folder. Installs nothing, and does not
# change the system's package lists.
#   original.sh FOLDER
# Then FOLDER/usr/bin has prometheus-alertmanager, amtool and prometheus. If they exist already, nothing is downloaded.
set -euo pipefail
folder=$(mkdir -p "${1:?the folder is missing}" && cd "$1" && pwd)

# Tests that run side by side share the folder.
exec {lock}<"$folder"
flock "$lock"

if [ ! -x "$folder/usr/bin/prometheus" ] || [ ! -x "$folder/usr/bin/prometheus-alertmanager" ]; then
    # Debian unstable has the newest version. The mirror is that of the system.
    mirror=$(grep -rhoE 'https?://[^ ]+/debian/?( |$)' /etc/apt/sources.list /etc/apt/sources.list.d 2>/dev/null |
        head -n 1 | tr -d ' ' || true)
    mkdir -p "$folder/apt/lists/partial" "$folder/apt/cache/archives/partial"
    printf 'Types: deb\nURIs: %s\nSuites: sid\nComponents: main\nSigned-By: %s\n' \
        "${mirror:-http://deb.debian.org/debian}" /usr/share/keyrings/debian-archive-keyring.gpg \
        >"$folder/apt/sid.sources"
    options=(-qq -o "Dir::Etc::SourceList=$folder/apt/sid.sources" -o Dir::Etc::SourceParts=/dev/null
        -o "Dir::State::Lists=$folder/apt/lists" -o "Dir::Cache=$folder/apt/cache")
    [ "$(id -u)" = 0 ] && options+=(-o APT::Sandbox::User=root)
    apt-get "${options[@]}" update >&2
    (cd "$folder/apt" && apt-get "${options[@]}" download prometheus-alertmanager prometheus >&2)
    for package in "$folder"/apt/*.deb; do dpkg-deb --extract "$package" "$folder"; done
    rm -rf "$folder/apt"
fi

# Debian's Alertmanager reads its templates from a fixed folder.
if [ ! -e /usr/share/prometheus/alertmanager ]; then
    if [ -L /usr/share/prometheus ] || [ ! -e /usr/share/prometheus ]; then
        ln -sfn "$folder/usr/share/prometheus" /usr/share/prometheus
    else
        ln -sfn "$folder/usr/share/prometheus/alertmanager" /usr/share/prometheus/alertmanager
    fi
fi
"$folder/usr/bin/prometheus-alertmanager" --version 2>&1 | head -n 1
# Debian unstable keeps no older version. A new one is named here and fails the weekly job; a tag skips the comparisons.
"$(dirname "$0")/original_version.sh" "$folder/usr/bin/prometheus-alertmanager" || true
