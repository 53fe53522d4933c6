name: CI

on:
  push:
    branches: [main]
  pull_request:
  # release.yml calls it for a tag.
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  checks:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    container:
      image: swift:6.3-bookworm
      # The tests of the release and of a full disk mount file systems and enter namespaces.
      options: --privileged
    steps:
      - name: Install what the scripts need to start
        run: apt-get update && apt-get install --yes --no-install-recommends curl make python3 zstd
      - name: Update the libraries that go into a release
        if: github.ref_type == 'tag'
        run: DEBIAN_FRONTEND=noninteractive apt-get upgrade --yes
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Let git read the checkout
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # The checks of the web interface take Node.js, TypeScript and Biome from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # A release is built from its sources alone.
      - if: github.ref_type != 'tag'
        uses: actions/cache@v5
        with:
          path: |
            .build-debug
            .build-release
          key: build-${{ runner.arch }}-${{ hashFiles('Package.swift', 'scripts/swift.sh') }}-${{ github.sha }}
          restore-keys: build-${{ runner.arch }}-${{ hashFiles('Package.swift', 'scripts/swift.sh') }}-
      - run: .ci/run
        env:
          # The sources are newer than a restored build, which would otherwise change to the slower incremental mode.
          AM_WHOLE_MODULES: "1"
      - if: github.ref_type == 'tag'
        uses: actions/upload-artifact@v6
        with:
          name: dist-${{ runner.arch }}
          path: |
            dist/SHA256SUMS
            dist/*.deb
            dist/*.debug
            dist/*.json
            dist/*.tar
            dist/*.tar.gz
          if-no-files-found: error
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-${{ runner.arch }}
          path: .build-logs
          include-hidden-files: true
