# A tag such as v1.2.3 builds, tests and publishes a release. The optional secret MINISIGN_KEY holds a secret key without a password,
# which `minisign -G -W` creates.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      # The Debian packages are built for this release. The scripts create namespaces and mounts.
      image: debian:12
      options: --privileged --init
    defaults:
      run:
        shell: bash
    steps:
      - name: Install git and GitHub's client
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates gh git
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
