#!/bin/bash
# Fetches the package lists. While another apt holds their lock, as after a boot, it waits for up to ten minutes:
# DPkg::Lock::Timeout does not cover that lock. Arguments: the command that makes it root, if any.
set -u
until output=$(LC_ALL=C "$@" apt-get update </dev/null 2>&1); do
    if [[ $output != *"Could not get lock"* ]] || [ "$SECONDS" -ge 600 ]; then
        echo "$output" >&2
        exit 1
    fi
    [ "$SECONDS" -ge 5 ] || echo "setup: waiting for another apt to end" >&2
    sleep 5
done
