# The checks that a release needs beyond ci.yml. release.yml and weekly.yml call it.
name: Release check

on:
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  release-check:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container:
      image: swift:6.3-bookworm
      # Some cluster scenes and the test of the code order create namespaces.
      options: --privileged
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends make python3
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The previous release is built from its commit.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Trivy comes from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # Ordinary changes make the order stale, and only a release must have a current one.
      - name: Renew the order of the code, as the first step of a release does
        if: github.ref_type != 'tag'
        run: python3 scripts/order_code.py
      - run: make release-check
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-release-check
          path: .build-logs
          include-hidden-files: true
