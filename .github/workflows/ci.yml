# Runs .ci/run for every push to a branch and every pull request. The release workflow also calls it.
name: CI

on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      # The tests create namespaces and mounts.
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
          # clang-tidy compares the tree with the base of the change.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install GCC and CMake
        run: packaging/install-toolchain.sh
      - name: Test
        env:
          SHOAL_CI_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: .ci/run
