#!/usr/bin/env bash
# Prints the directory with the programs of the last release. That is SHOAL_RELEASED_BIN, or else a build from the git history.
set -euo pipefail
commit=b8fa7f6d
[ -z "${SHOAL_RELEASED_BIN:-}" ] || { echo "$SHOAL_RELEASED_BIN" && exit; }
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
tree=$PWD/build/released/$commit
mkdir -p "$tree"
git -c 'safe.directory=*' archive "$commit" | tar --extract -C "$tree"
# Debian's compiler built that release, whose programs must also run in systems that have only Debian's libstdc++.
(cd "$tree" && cmake --preset release -DCMAKE_CXX_COMPILER=/usr/bin/g++ -Wno-author && cmake --build --preset release --target shoal shoal-tracker torrentgen) >&2
echo "$tree/build/release/bin"
