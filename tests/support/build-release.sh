#!/usr/bin/env bash
# Prints the directory with the programs of the last release. That is SHOAL_RELEASED_BIN, or else a build from the git history.
set -euo pipefail
commit=b8fa7f6d
[ -z "${SHOAL_RELEASED_BIN:-}" ] || { echo "$SHOAL_RELEASED_BIN" && exit; }
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
tree=$PWD/build/released/$commit
mkdir -p "$tree"
git -c 'safe.directory=*' archive "$commit" | tar --extract -C "$tree"
(cd "$tree" && cmake --preset release -DSHOAL_WERROR=OFF -Wno-author && cmake --build --preset release --target shoal shoal-tracker torrentgen) >&2
echo "$tree/build/release/bin"
