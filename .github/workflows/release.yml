# Builds, tests and publishes a tagged version, under the name of the repository in which it runs.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  tag:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: python3 packaging/publish.py check "$GITHUB_REF_NAME"

  build:
    needs: tag
    uses: ./.github/workflows/ci.yml

  release-check:
    needs: tag
    uses: ./.github/workflows/release-check.yml

  publish:
    needs: [build, release-check]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      attestations: write
      contents: write
      id-token: write
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with:
          pattern: dist-*
          path: dist
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends skopeo
      - name: List the files and images to attest
        run: |
          python3 packaging/publish.py subjects "$GITHUB_REF_NAME" --commit "$(git rev-parse HEAD)" \
            --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --registry ghcr.io dist/* >subjects.txt
      # Before the upload, so that nothing is published without it. A private repository would need GitHub Enterprise.
      - if: ${{ !github.event.repository.private }}
        uses: actions/attest-build-provenance@v3
        with:
          subject-checksums: subjects.txt
      - name: Publish the files that were tested
        env:
          GH_TOKEN: ${{ github.token }}
          REGISTRY_AUTH_FILE: ${{ runner.temp }}/registry.json
        run: |
          skopeo login --username "$GITHUB_ACTOR" --password-stdin ghcr.io <<<"$GH_TOKEN"
          python3 packaging/publish.py upload "$GITHUB_REF_NAME" --commit "$(git rev-parse HEAD)" \
            --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --registry ghcr.io dist/*
