# Searches for bugs with seeds that have never run. A find is no regression, so it must not turn weekly.yml red, where
# it would hide one.
name: Seeds

on:
  schedule:
    - cron: "17 3 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  search:
    name: HOURS=${{ matrix.kind }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    container: swift:6.3-bookworm
    strategy:
      fail-fast: false
      matrix:
        include:
          - {kind: 2, count: 3000}
          - {kind: queues, count: 1000}
          - {kind: on-call, count: 10000}
          - {kind: pager, count: 50000}
          - {kind: storm, count: 300}
          - {kind: calls, count: 300}
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends make
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make sim SEED=$((GITHUB_RUN_NUMBER * 10000)) HOURS=${{ matrix.kind }} COUNT=${{ matrix.count }}
