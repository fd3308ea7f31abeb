# A tag such as v1.2.3 builds and publishes a release, once .ci/run and every check of `tests/run.sh --slow` have passed.
# The optional secret MINISIGN_KEY holds a secret key without a password, which `minisign -G -W` creates.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  list:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: tests/run.sh --slow --names | jq --raw-input --null-input --raw-output '"names=\([inputs])"' >>"$GITHUB_OUTPUT"

  # Each check is a job, because together they would exceed the limit of six hours.
  slow:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.list.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install git
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends bzip2 ca-certificates curl git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          # The check `released` builds earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install GCC and CMake
        run: packaging/install-toolchain.sh
      - name: Test
        env:
          NAME: ${{ matrix.name }}
        run: tests/run.sh --slow "$NAME"

  release:
    needs: [ci, slow]
    permissions:
      contents: write
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      # The scripts create namespaces and mounts.
      image: debian:12
      options: --privileged --init
    defaults:
      run:
        shell: bash
    steps:
      - name: Install git and GitHub's client
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates curl gh git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: azure/setup-helm@v4
      - name: Build
        env:
          MINISIGN_KEY: ${{ secrets.MINISIGN_KEY }}
        run: |
          (umask 077 && printenv MINISIGN_KEY >"$RUNNER_TEMP/key")
          env -u MINISIGN_KEY packaging/release.sh build/files ${MINISIGN_KEY:+--key "$RUNNER_TEMP/key"}
      - name: Test the archives
        run: tests/archive/run.sh build/files
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --title "shoal ${GITHUB_REF_NAME#v}" --notes "CHANGELOG.md lists the changes." build/files/*
