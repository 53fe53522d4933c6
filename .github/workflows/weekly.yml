# The checks that take too long for each change.
name: Weekly

on:
  schedule:
    - cron: "17 3 * * 6"
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  release-check:
    uses: ./.github/workflows/release-check.yml

  conformance:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: swift:6.3-bookworm
      # The shadow runs under strace.
      options: --privileged
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends make python3
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Play 1,000 new stories against both programs
        run: make conform ARGS="stories --seed $((GITHUB_RUN_NUMBER * 1000)) --count 1000"
      - name: Debian still has the Alertmanager for which the comparisons were written
        if: ${{ !cancelled() }}
        run: Tests/Conformance/original_version.sh .build-original/usr/bin/prometheus-alertmanager
      - name: Try every kind of certificate
        if: ${{ !cancelled() }}
        run: make conform ARGS="certificates --all"
      - name: Compare the traces with Alertmanager's
        if: ${{ !cancelled() }}
        run: make conform ARGS=tracing
      - name: Run a shadow beside three Alertmanagers
        if: ${{ !cancelled() }}
        run: make conform ARGS=shadow

  # These measure times, so they have a machine to themselves.
  day:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container: swift:6.3-bookworm
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends curl make python3 zstd
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Time pages behind bad receivers and slow disks
        run: make conform ARGS=delays
      - name: Score four days with default timers on one node
        if: ${{ !cancelled() }}
        run: make conform ARGS="day --speed 1 --nodes 1 --verbose"
      - name: Score them on three nodes
        if: ${{ !cancelled() }}
        run: make conform ARGS="day --speed 1 --nodes 3 --verbose"

  long:
    name: ${{ matrix.check }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    container: swift:6.3-bookworm
    strategy:
      fail-fast: false
      matrix:
        check: [fuzzers, sanitizer, wear]
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends make zstd
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: make setup

      - name: Run the accelerated life of a cluster
        if: matrix.check == 'wear'
        run: make wear

      - name: Restore the inputs that earlier runs found useful
        if: matrix.check == 'fuzzers'
        uses: actions/cache@v5
        with:
          path: .build-fuzz/corpus
          key: corpus-${{ github.run_id }}
          restore-keys: corpus-
      - name: Run each fuzzer for three minutes
        if: matrix.check == 'fuzzers'
        run: |
          make fuzz
          targets=$(.build-fuzz/debug/amfuzz | cut -d: -f1)
          status=0
          for target in $targets; do
            make fuzz TARGET="$target" SECONDS=180 || status=1
          done
          exit $status
      - name: Keep the inputs that failed
        if: failure() && matrix.check == 'fuzzers'
        uses: actions/upload-artifact@v6
        with:
          name: failed-inputs
          path: .build-fuzz/found
          include-hidden-files: true

      - name: Run the tests of the engine under the address sanitizer
        if: matrix.check == 'sanitizer'
        env:
          # The leak detector does not recognise objects behind tagged pointers.
          ASAN_OPTIONS: detect_leaks=0
        run: |
          export AM_LONG_TESTS=1 AM_TESTS=AMGossipTests,AMCoreTests,SimulationTests
          scripts/swift.sh debug test -c release -Xswiftc -enable-testing --sanitize=address

  libcurls:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: swift:6.3-bookworm
      # The table of names runs in a network namespace.
      options: --privileged
    env:
      LIBCURLS: all
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends curl make python3 zstd
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Notify over HTTPS with the libcurl of each supported distribution
        run: make conform ARGS="https names"
      - name: Repeat the HTTP client's tests with each of them
        if: ${{ !cancelled() }}
        run: make setup && scripts/swift.sh debug build --build-tests && make conform ARGS=libcurls

  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: swift:6.3-bookworm
      # It mounts a small disk, and fills it.
      options: --privileged
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends make python3
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make soak

  # What a new contributor does, as an ordinary user on a minimal system.
  debian-13:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container: debian:13
    defaults:
      run:
        shell: sudo --login --user=developer bash -e -o pipefail {0}
    steps:
      - name: Create a user with sudo
        shell: bash
        run: |
          apt-get update && apt-get install --yes --no-install-recommends ca-certificates git sudo
          useradd --create-home --shell /bin/bash developer
          echo 'developer ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/developer
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Give the clone to that user
        shell: bash
        run: cp -a . /home/developer/amserver && chown -R developer /home/developer/amserver
      - name: Install Swift with the commands of the manual
        run: |
          cd amserver
          sed -n '/^sudo apt-get install .* libncurses6/,/^export PATH/p' docs/guides/install.md >~/swift.sh
          bash -e -o pipefail ~/swift.sh && tail -n 1 ~/swift.sh >>~/.profile
      - name: make run
        run: |
          cd amserver
          setsid make run &
          until curl --fail --silent http://127.0.0.1:9093/-/ready; do kill -0 $!; sleep 5; done
          kill -- -$!
      - run: cd amserver && make demo ARGS=--once
      - run: cd amserver && make test REPEAT=5
      - run: cd amserver && swift build && swift test

  newest-swift:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container: swift:bookworm
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends curl make python3 zstd
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Take the newest packages too, and show which are newer than the tested ones
        run: scripts/pin-packages.sh --update && git diff packaging/swift-packages.txt
      - run: make test-long
      - if: ${{ !cancelled() }}
        run: make release
      # The targets of make choose the native build system, which is not the default from Swift 6.4 on.
      - name: Build and test with the default build system
        if: ${{ !cancelled() }}
        run: swift build && swift test

  recipes:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container: swift:6.3-bookworm
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends curl make python3 zstd
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: make conform ARGS="tenants kubernetes matrix"

  # Selects by the marker, so that a new weekly test runs without being named.
  remaining:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: swift:6.3-bookworm
      # A scenario may create namespaces.
      options: --privileged
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends curl make python3 zstd
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Run the weekly scenarios that no other job names
        run: >-
          make conform ARGS="-m weekly --without
          amtool api certificates day delays health https kill9 kubernetes libcurls matrix memcheck mesh
          names notify procedures shadow soak stories tenants tracing wear"
